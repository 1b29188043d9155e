/**
 * Makes room for waiting Slurm jobs (docs/administrators/schedules.md). Start with {@code RoomMaker}; the planner is in
 * {@code core.room}.
 */
@NullMarked
package org.fulcrum.runtime.slurm.room;

import org.jspecify.annotations.NullMarked;
