package org.fulcrum.runtime.job.store;

/**
 * The copy of a job's first part, which owns the label, the lease and the undo log of all parts.
 *
 * @param moveId the move that has brought this copy
 * @param image the name of its directory in the checkpoint directory
 */
public record CheckpointHome(String moveId, String image, long epoch) {}
