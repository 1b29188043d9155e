/**
 * Numbers and layouts of x86-64 Linux, and the syscall table. Contains only data and no native calls, and is
 * thread-safe. The sources are the kernel's arch/x86/entry/syscalls/syscall_64.tbl and include/uapi, and the man pages
 * that the comments name.
 */
@NullMarked
package org.fulcrum.runtime.abi;

import org.jspecify.annotations.NullMarked;
