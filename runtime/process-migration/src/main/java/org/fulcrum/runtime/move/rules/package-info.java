/**
 * Decides whether a process may move: the preflight at the process, the admission at the target, and the limits of
 * both.
 *
 * <p>An instance belongs to one thread, unless its class comment allows more.
 */
@NullMarked
package org.fulcrum.runtime.move.rules;

import org.jspecify.annotations.NullMarked;
