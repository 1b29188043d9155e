/*
 * Finishes a call that a stop has interrupted. The thread makes the call with other arguments, for example for the rest
 * of a write. Before that, it may poll a socket for the rest of a timeout. The program then gets the result of the
 * whole call, and its own registers back.
 *
 * The runtime or the guard copies this code into the program's own memory, and the copy moves with the program. rsp points
 * to the frame that linux/state/CallFrames.java describes. rbx has the number of bytes or messages that are already done.
 */
#ifndef FULCRUM_FINISH_CODE_H
#define FULCRUM_FINISH_CODE_H

/* Must follow the label finish_entry. */
#define FINISH_CODE \
    "mov $7, %eax\n\t" \
    "syscall\n\t" /* poll */ \
    "test %eax, %eax\n\t" \
    "js 1f\n\t" \
    "mov $-11, %rax\n\t" /* EAGAIN, if the timeout has expired */ \
    "jz 1f\n\t" \
    "mov 72(%rsp), %rax\n\t" \
    "mov 80(%rsp), %rdi\n\t" \
    "mov 88(%rsp), %rsi\n\t" \
    "mov 96(%rsp), %rdx\n\t" \
    ".org finish_entry + 40, 0x90\n\t" \
    "syscall\n" \
    "1:\n\t" \
    "test %rbx, %rbx\n\t" \
    "jz 3f\n\t" \
    "test %rax, %rax\n\t" \
    "jns 2f\n\t" \
    "xor %eax, %eax\n" /* like the kernel: an error after the first bytes is reported by the next call */ \
    "2:\n\t" \
    "add %rbx, %rax\n" \
    "3:\n\t" \
    "mov 16(%rsp), %rbx\n\t" \
    "mov 24(%rsp), %rdi\n\t" \
    "mov 32(%rsp), %rsi\n\t" \
    "mov 40(%rsp), %rdx\n\t" \
    "mov 48(%rsp), %r10\n\t" \
    "mov 56(%rsp), %r8\n\t" \
    "mov 64(%rsp), %r9\n\t" \
    "mov (%rsp), %rcx\n\t" /* a system call also leaves its return address in rcx */ \
    "mov 8(%rsp), %rsp\n\t" \
    "jmp *%rcx\n\t" \
    ".org finish_entry + 0x80"

#endif
