package org.fulcrum.runtime.linux.sys;

import java.util.SortedMap;
import java.util.TreeMap;
import org.fulcrum.runtime.abi.XsaveLayout;

/** Properties of the processor that no file shows. They are read with the CPUID instruction. */
public final class Processor {
    private static final int XSAVE_LEAF = 0xd;
    private static final int XSAVE_PARTS = 63;
    private static final int SUPERVISOR = 1;

    /**
     * Machine code of {@code void cpuid(int leaf, int part, int[4] out)}. It stores eax, ebx, ecx and edx in
     * {@code out}.
     */
    private static final NativeFunction CPUID = NativeFunction.ofCode(
            "53" // push %rbx
                    + "4989d0" // mov %rdx, %r8
                    + "89f8" // mov %edi, %eax
                    + "89f1" // mov %esi, %ecx
                    + "0fa2" // cpuid
                    + "418900" // mov %eax, (%r8)
                    + "41895804" // mov %ebx, 4(%r8)
                    + "41894808" // mov %ecx, 8(%r8)
                    + "4189500c" // mov %edx, 12(%r8)
                    + "5b" // pop %rbx
                    + "c3"); // ret

    /** Layout in which this processor saves its floating-point and vector state. */
    public static final XsaveLayout XSAVE = xsave();

    private Processor() {}

    private static XsaveLayout xsave() {
        SortedMap<Integer, XsaveLayout.Part> parts = new TreeMap<>();
        NativeMemory registers = new NativeMemory(4 * Integer.BYTES);
        for (int part = 2; part < XSAVE_PARTS; part++) {
            CPUID.call(XSAVE_LEAF, part, registers.address(), 0, 0, 0, 0);
            if (registers.getInt(0) > 0 && (registers.getInt(8) & SUPERVISOR) == 0) {
                parts.put(part, new XsaveLayout.Part(registers.getInt(4), registers.getInt(0)));
            }
        }
        return new XsaveLayout(parts);
    }
}
