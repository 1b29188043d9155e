/**
 * Reads the arguments and buffers of a forwarded call from a body, and writes them into a frame for the home node.
 *
 * <p>An instance belongs to one thread, unless its class comment allows more.
 */
@NullMarked
package org.fulcrum.runtime.guest.marshal;

import org.jspecify.annotations.NullMarked;
