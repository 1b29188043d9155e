/**
 * Plans the migrations that make room for a waiting batch job (docs/administrators/schedules.md). Start with
 * {@code RoomPlanner}. This package has no side effects and is not thread-safe.
 */
@NullMarked
package org.fulcrum.runtime.core.room;

import org.jspecify.annotations.NullMarked;
