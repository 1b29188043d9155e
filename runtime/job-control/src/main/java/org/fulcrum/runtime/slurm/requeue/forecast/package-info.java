/** Predicts whether Slurm will start a requeued job again, and how long the handover will take. Does no I/O. */
@NullMarked
package org.fulcrum.runtime.slurm.requeue.forecast;

import org.jspecify.annotations.NullMarked;
