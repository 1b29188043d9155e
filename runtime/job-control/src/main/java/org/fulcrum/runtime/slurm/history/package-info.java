/**
 * Reads Slurm's accounting, and estimates what the site would gain (docs/administrators/schedules.md). Start with
 * {@code HistoryReport}. Needs no daemon, and is not thread-safe.
 */
@NullMarked
package org.fulcrum.runtime.slurm.history;

import org.jspecify.annotations.NullMarked;
