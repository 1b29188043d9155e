/**
 * Stops a process and makes it execute system calls for the runtime.
 *
 * <p>{@code Tracer} is a platform thread that traces all threads of one process. Only this thread may access them
 * (ptrace(2)). {@code Injection} makes a stopped thread execute calls, with the code of {@code Parasite}.
 */
@NullMarked
package org.fulcrum.runtime.linux.trace;

import org.jspecify.annotations.NullMarked;
