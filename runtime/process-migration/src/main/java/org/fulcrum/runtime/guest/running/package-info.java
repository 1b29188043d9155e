/**
 * Serves a body while it runs. {@code NotificationLoop} takes its calls, {@code Results} ends them, and
 * {@code BodyTracing} handles the stops of its threads. The syscall table assigns calls to the implementations of
 * {@code CallHandler}, which {@code Session} creates.
 *
 * <p>An instance belongs to one thread, unless its class comment allows more.
 */
@NullMarked
package org.fulcrum.runtime.guest.running;

import org.jspecify.annotations.NullMarked;
