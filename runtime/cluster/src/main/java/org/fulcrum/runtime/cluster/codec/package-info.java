/**
 * Converts messages to bytes and back. Each kind of message has a layout with a version.
 *
 * <p>An instance belongs to one thread, unless its class comment allows more.
 */
@NullMarked
package org.fulcrum.runtime.cluster.codec;

import org.jspecify.annotations.NullMarked;
