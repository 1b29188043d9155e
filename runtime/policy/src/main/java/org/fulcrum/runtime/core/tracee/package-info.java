/**
 * The state machine of one traced thread of a body (the running copy of a program on a host). The machine decides what
 * happens after each ptrace stop. The decision depends on the reason of the stop, on pending interrupts and on the
 * current system call. This package does no I/O, reads no clock and starts no threads. The package {@code guest}
 * carries out the decisions.
 */
@NullMarked
package org.fulcrum.runtime.core.tracee;

import org.jspecify.annotations.NullMarked;
