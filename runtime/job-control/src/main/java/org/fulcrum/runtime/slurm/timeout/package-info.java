/**
 * Decides whether and when a job is stored at its time limit (docs/administrators/schedules.md). The steps are in
 * {@code slurm.requeue}. This package changes nothing.
 */
@NullMarked
package org.fulcrum.runtime.slurm.timeout;

import org.jspecify.annotations.NullMarked;
