/**
 * Reads and changes other processes without tracing them: their files in /proc, their memory, signals and scheduling.
 *
 * <p>An instance belongs to one thread, unless its class comment allows more.
 */
@NullMarked
package org.fulcrum.runtime.linux.proc;

import org.jspecify.annotations.NullMarked;
