/**
 * System calls of the runtime itself, and the native memory for their arguments. {@code Kernel} makes a call. It
 * returns the result or a negative errno, as the kernel does.
 *
 * <p>An instance belongs to one thread, unless its class comment allows more.
 */
@NullMarked
package org.fulcrum.runtime.linux.sys;

import org.jspecify.annotations.NullMarked;
