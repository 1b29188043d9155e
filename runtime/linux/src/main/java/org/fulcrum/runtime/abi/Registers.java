package org.fulcrum.runtime.abi;

import java.util.Arrays;

/**
 * General registers of a thread, the struct user_regs_struct of x86-64. Mutable: copy a stored instance before you
 * change it.
 */
public final class Registers {
    /** Number of registers in the structure. */
    public static final int COUNT = 27;

    private static final int RBP = 4;
    private static final int RBX = 5;
    private static final int R10 = 7;
    private static final int R9 = 8;
    private static final int R8 = 9;
    private static final int RAX = 10;
    private static final int RDX = 12;
    private static final int RSI = 13;
    private static final int RDI = 14;
    private static final int ORIG_RAX = 15;
    private static final int RIP = 16;
    private static final int RSP = 19;
    /** Size of the syscall instruction, in bytes. */
    public static final int SYSCALL_INSTRUCTION_BYTES = 2;

    private final long[] values;

    /** Creates registers with these values, in the order of the structure. */
    public Registers(long[] values) {
        if (values.length != COUNT) {
            throw new IllegalArgumentException("registers: " + values.length + " values");
        }
        this.values = values.clone();
    }

    /** Returns a copy. */
    public Registers copy() {
        return new Registers(values);
    }

    /** Returns a register by its index in the structure. */
    public long get(int index) {
        return values[index];
    }

    /** Returns rax: the result of a system call, or its number before the call. */
    public long rax() {
        return values[RAX];
    }

    /** Sets rax. */
    public void rax(long value) {
        values[RAX] = value;
    }

    /** Returns orig_rax: the number of the system call in which the thread is. Negative if it is in none. */
    public long origRax() {
        return values[ORIG_RAX];
    }

    /** Sets orig_rax. The value -1 prevents the kernel from restarting a call. */
    public void origRax(long value) {
        values[ORIG_RAX] = value;
    }

    /** Returns the instruction pointer. */
    public long rip() {
        return values[RIP];
    }

    /** Sets the instruction pointer. */
    public void rip(long value) {
        values[RIP] = value;
    }

    /** Returns the stack pointer. */
    public long rsp() {
        return values[RSP];
    }

    /** Sets the stack pointer. */
    public void rsp(long value) {
        values[RSP] = value;
    }

    /** Sets the frame pointer. */
    public void rbp(long value) {
        values[RBP] = value;
    }

    /** Returns rbx. */
    public long rbx() {
        return values[RBX];
    }

    /** Sets rbx. */
    public void rbx(long value) {
        values[RBX] = value;
    }

    /** Returns an argument of a system call. {@code index} is 0 to 5. */
    public long argument(int index) {
        return values[argumentIndex(index)];
    }

    /** Returns the six arguments of a system call. */
    public long[] arguments() {
        long[] arguments = new long[6];
        Arrays.setAll(arguments, this::argument);
        return arguments;
    }

    /** Sets an argument of a system call. {@code index} is 0 to 5. */
    public void argument(int index, long value) {
        values[argumentIndex(index)] = value;
    }

    private static int argumentIndex(int index) {
        return switch (index) {
            case 0 -> RDI;
            case 1 -> RSI;
            case 2 -> RDX;
            case 3 -> R10;
            case 4 -> R8;
            case 5 -> R9;
            default -> throw new IllegalArgumentException("system calls have six arguments, not " + (index + 1));
        };
    }

    /** Moves the thread back to the syscall instruction that it has just executed, so that it makes the call again. */
    public void rewind() {
        rax(origRax());
        origRax(-1);
        rip(rip() - SYSCALL_INSTRUCTION_BYTES);
    }

    /** Returns a copy in which each general-purpose register with the value {@code from} has the value {@code to}. */
    public Registers replace(long from, long to) {
        Registers copy = copy();
        for (int i = 0; i < ORIG_RAX; i++) {
            if (values[i] == from) {
                copy.values[i] = to;
            }
        }
        return copy;
    }

    /** Returns the values in the order of the structure. */
    public long[] toArray() {
        return values.clone();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Registers r && Arrays.equals(values, r.values);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(values);
    }

    @Override
    public String toString() {
        return "rip 0x%x rax 0x%x orig_rax %d rsp 0x%x".formatted(rip(), rax(), origRax(), rsp());
    }
}
