/**
 * Copies the memory of programs while they run. At the source, {@code Precopy} runs the rounds on the caller's thread:
 * {@code TrackedMemory} finds the pages, {@code PrecopySender} sends them on threads of its own, and {@code Throttle}
 * slows the program down. At the target, {@code PrecopyReceiver} stores the pages in the process that becomes the
 * program. Home nodes, hosts and the moves of jobs use the same classes.
 */
@NullMarked
package org.fulcrum.runtime.precopy;

import org.jspecify.annotations.NullMarked;
