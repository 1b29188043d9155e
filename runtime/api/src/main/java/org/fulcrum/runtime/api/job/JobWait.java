package org.fulcrum.runtime.api.job;

import java.time.Instant;

/**
 * The wait of a running job for Slurm.
 *
 * @param text the rest of a sentence about the job, with Slurm's reason
 * @param reason Slurm's reason alone, or the failure of its command
 * @param isHandover true if the job has left its allocation; false if it continues untouched until there is room
 */
public record JobWait(String text, String reason, Instant since, boolean isHandover) {}
