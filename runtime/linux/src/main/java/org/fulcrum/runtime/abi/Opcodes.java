package org.fulcrum.runtime.abi;

/** Encodings of the x86-64 instructions {@code mov $nr, %eax; syscall}, with which programs make a system call. */
public final class Opcodes {
    /** First byte of {@code mov $nr, %eax}. The number follows in 4 bytes. */
    public static final byte MOV_EAX = (byte) 0xb8;

    /** Size of {@code mov $nr, %eax}, in bytes. */
    public static final int MOV_EAX_BYTES = 5;

    /** The two bytes of {@code syscall}, as a little-endian number. */
    public static final short SYSCALL = 0x050f;

    private Opcodes() {}
}
