/**
 * The connection of a body to its home node, and the queue for the commands that arrive on it.
 *
 * <p>An instance belongs to one thread, unless its class comment allows more.
 */
@NullMarked
package org.fulcrum.runtime.guest.link;

import org.jspecify.annotations.NullMarked;
