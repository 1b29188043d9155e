/**
 * Gives running Slurm jobs new allocations (docs/engineers/slurm.md).
 * {@link org.fulcrum.runtime.slurm.requeue.SlurmJobs} connects the parts. {@code RequeueRules} decides about each step
 * of a handover, and {@code Requeue} carries it out. Calls may wait for Slurm's controller.
 */
@NullMarked
package org.fulcrum.runtime.slurm.requeue;

import org.jspecify.annotations.NullMarked;
