package org.fulcrum.runtime.linux.sys;

import static org.fulcrum.runtime.abi.MapFlags.MAP_PRIVATE_ANONYMOUS;
import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import com.sun.jna.Function;
import com.sun.jna.Pointer;
import java.util.SortedMap;
import java.util.TreeMap;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.XsaveLayout;

/** Properties of the processor that no file shows. They are read with the CPUID instruction. */
public final class Processor {
    private static final int XSAVE_LEAF = 0xd;
    private static final int XSAVE_PARTS = 63;
    private static final int SUPERVISOR = 1;
    private static final int READ_WRITE = 3;
    private static final int READ_EXEC = 5;

    /**
     * Machine code of {@code void cpuid(int leaf, int part, int[4] out)}. It stores eax, ebx, ecx and edx in
     * {@code out}.
     */
    private static final byte[] CPUID = {
        0x53, // push %rbx
        0x49,
        (byte) 0x89,
        (byte) 0xd0, // mov %rdx, %r8
        (byte) 0x89,
        (byte) 0xf8, // mov %edi, %eax
        (byte) 0x89,
        (byte) 0xf1, // mov %esi, %ecx
        0x0f,
        (byte) 0xa2, // cpuid
        0x41,
        (byte) 0x89,
        0x00, // mov %eax, (%r8)
        0x41,
        (byte) 0x89,
        0x58,
        4, // mov %ebx, 4(%r8)
        0x41,
        (byte) 0x89,
        0x48,
        8, // mov %ecx, 8(%r8)
        0x41,
        (byte) 0x89,
        0x50,
        12, // mov %edx, 12(%r8)
        0x5b, // pop %rbx
        (byte) 0xc3, // ret
    };

    /** Layout in which this processor saves its floating-point and vector state. */
    public static final XsaveLayout XSAVE = xsave();

    private Processor() {}

    private static XsaveLayout xsave() {
        long page = Kernel.check(
                Kernel.call(Nr.MMAP, 0, PAGE_BYTES, READ_WRITE, MAP_PRIVATE_ANONYMOUS, -1, 0),
                "mapping memory for code");
        try {
            new Pointer(page).write(0, CPUID, 0, CPUID.length);
            Kernel.check(Kernel.call(Nr.MPROTECT, page, PAGE_BYTES, READ_EXEC), "making memory executable");
            Function cpuid = Function.getFunction(new Pointer(page));
            SortedMap<Integer, XsaveLayout.Part> parts = new TreeMap<>();
            int[] registers = new int[4];
            for (int part = 2; part < XSAVE_PARTS; part++) {
                cpuid.invokeVoid(new Object[] {XSAVE_LEAF, part, registers});
                if (registers[0] > 0 && (registers[2] & SUPERVISOR) == 0) {
                    parts.put(part, new XsaveLayout.Part(registers[1], registers[0]));
                }
            }
            return new XsaveLayout(parts);
        } finally {
            Kernel.call(Nr.MUNMAP, page, PAGE_BYTES);
        }
    }
}
