/**
 * Replays the jobs of a batch system, with or without the planner of {@code core.room}. Start with {@code BatchReplay}.
 * This package has no side effects and is not thread-safe.
 */
@NullMarked
package org.fulcrum.runtime.sim.batch;

import org.jspecify.annotations.NullMarked;
