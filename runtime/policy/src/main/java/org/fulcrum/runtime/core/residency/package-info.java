/**
 * State machines for the residency of a process: on which node it runs, which copy is the live one, and what may happen
 * next. The home node and the host each have their own. This package does no I/O, reads no clock and starts no threads.
 */
@NullMarked
package org.fulcrum.runtime.core.residency;

import org.jspecify.annotations.NullMarked;
