package org.fulcrum.runtime.linux.sys;

import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.fulcrum.runtime.abi.MapFlags.MAP_PRIVATE_ANONYMOUS;
import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.HexFormat;
import org.fulcrum.runtime.platform.Vma;

/**
 * A C function whose arguments and result are integers or addresses. A call costs a tenth of a call through JNA. All
 * functions share one downcall with seven arguments: on x86-64, a function ignores the arguments that it does not have.
 * Thread-safe.
 */
@SuppressWarnings("restricted") // calling native code is the purpose of this class
public final class NativeFunction {
    private static final int READ_WRITE = 3;

    private static final MethodHandle DOWNCALL = Linker.nativeLinker()
            .downcallHandle(FunctionDescriptor.of(
                    JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG));

    private final MemorySegment entry;

    /** Creates the function that begins at an address. */
    public NativeFunction(long address) {
        entry = MemorySegment.ofAddress(address);
    }

    /** Returns a function that consists of this machine code. Its page is never freed. */
    static NativeFunction ofCode(String hexDigits) {
        byte[] code = HexFormat.of().parseHex(hexDigits);
        long page = ofLibC("mmap").call(0, PAGE_BYTES, READ_WRITE, MAP_PRIVATE_ANONYMOUS, -1, 0, 0);
        if (page == -1) {
            throw new IllegalStateException("cannot map memory for code");
        }
        NativeMemory.bufferAt(page, code.length).put(code);
        if ((int) ofLibC("mprotect").call(page, PAGE_BYTES, Vma.READ | Vma.EXEC, 0, 0, 0, 0) != 0) {
            throw new IllegalStateException("cannot make memory executable");
        }
        return new NativeFunction(page);
    }

    static NativeFunction ofLibC(String name) {
        return new NativeFunction(
                Linker.nativeLinker().defaultLookup().findOrThrow(name).address());
    }

    /** Calls the function. If it returns an {@code int}, only the low 32 bits of the result are valid. */
    public long call(long a, long b, long c, long d, long e, long f, long g) {
        try {
            return (long) DOWNCALL.invokeExact(entry, a, b, c, d, e, f, g);
        } catch (RuntimeException | Error unchecked) {
            throw unchecked;
        } catch (Throwable checked) {
            throw new IllegalStateException("a C function cannot throw", checked);
        }
    }
}
