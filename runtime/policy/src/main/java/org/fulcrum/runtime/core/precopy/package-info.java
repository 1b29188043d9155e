/**
 * Decides about the rounds in which memory is copied while a program runs, and predicts their result. The real copy and
 * the estimate use the same {@code RoundPlanner}.
 */
@NullMarked
package org.fulcrum.runtime.core.precopy;

import org.jspecify.annotations.NullMarked;
