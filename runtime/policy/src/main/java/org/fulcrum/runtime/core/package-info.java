/**
 * The decision logic of a node, without side effects. This package does no I/O, reads no clock and starts no threads;
 * the caller passes in times and random numbers. Most types are immutable. The others are tables and state machines: a
 * method takes an event and returns the effects that the caller must carry out. They are not thread-safe unless their
 * documentation states it. The package depends only on java.base.
 */
@NullMarked
package org.fulcrum.runtime.core;

import org.jspecify.annotations.NullMarked;
