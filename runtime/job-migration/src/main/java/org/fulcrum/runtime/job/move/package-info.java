/**
 * The move of a job to a node or into the checkpoint directory, and its commit (docs/engineers/job-moves.md).
 * {@link JobMove} is the sequence. Each move runs on one thread per node.
 */
@NullMarked
package org.fulcrum.runtime.job.move;

import org.jspecify.annotations.NullMarked;
