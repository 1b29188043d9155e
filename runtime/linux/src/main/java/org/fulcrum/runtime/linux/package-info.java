/**
 * The runtime's access to the Linux kernel, and the only code that uses JNA. All code is for x86-64 Linux. System call
 * numbers, flags and memory layouts come from the package {@code abi}.
 *
 * <p>Each of these packages uses only earlier ones: {@code sys}, {@code proc}, {@code net}, {@code files},
 * {@code pages}, {@code trace}, {@code memory}, {@code state}, {@code deputy}, {@code body}.
 *
 * <p>Threads: an instance may be used by one thread only, unless its class comment allows more. A thread that waits in
 * the kernel must be a platform thread, because a virtual thread would pin its carrier thread.
 */
@NullMarked
package org.fulcrum.runtime.linux;

import org.jspecify.annotations.NullMarked;
