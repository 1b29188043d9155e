/**
 * Sockets and pipes of the runtime: streams of frames between nodes, their encryption, and local sockets.
 *
 * <p>An instance belongs to one thread, unless its class comment allows more.
 */
@NullMarked
package org.fulcrum.runtime.linux.net;

import org.jspecify.annotations.NullMarked;
