/**
 * Captures and restores the state of a stopped process besides its memory: registers, interrupted calls, signals,
 * timers, limits and usage.
 *
 * <p>Unless a class comment says otherwise, only the tracer thread of the process may use an instance.
 */
@NullMarked
package org.fulcrum.runtime.linux.state;

import org.jspecify.annotations.NullMarked;
