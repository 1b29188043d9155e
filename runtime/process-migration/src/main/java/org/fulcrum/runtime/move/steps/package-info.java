/**
 * The sequence of a move, and the recovery after a step has failed. {@code Move} has the order of the steps. Its source
 * is a {@code HomeSource} or a {@code HostSource}, and its target is a {@code NewBody} or a {@code DeputyTarget}.
 * {@code Departure}, {@code OnwardMove} and {@code Homecoming} are the three commits. Each move runs on its own thread.
 */
@NullMarked
package org.fulcrum.runtime.move.steps;

import org.jspecify.annotations.NullMarked;
