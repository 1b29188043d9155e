package org.fulcrum.runtime.linux.trace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.jna.Function;
import com.sun.jna.Pointer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.VdsoImage;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.Vma;
import org.junit.jupiter.api.Test;

class HomeVdsoTest {
    private static final int CLOCK_MONOTONIC = 1;
    private static final String CLOCK = "__vdso_clock_gettime";

    private final byte[] localBytes = HomeVdso.localImage().bytes();

    private static long localVdsoAddress() throws IOException {
        return ProcFs.mappings((int) ProcessHandle.current().pid()).stream()
                .filter(v -> v.path().equals("[vdso]"))
                .mapToLong(Vma::start)
                .findFirst()
                .orElseThrow();
    }

    /** Maps an image of a vdso into this process, and calls one of its functions. */
    private static long call(byte[] image, String function, Object... arguments) {
        long address = Kernel.check(Kernel.call(Nr.MMAP, 0, image.length, 3, 0x22, -1, 0), "mmap");
        try {
            new Pointer(address).write(0, image, 0, image.length);
            Kernel.check(Kernel.call(Nr.MPROTECT, address, image.length, 5), "mprotect");
            int offset = HomeVdso.localImage().functions().getOrDefault(function, 0);
            return Function.getFunction(new Pointer(address + offset)).invokeInt(arguments);
        } finally {
            Kernel.call(Nr.MUNMAP, address, image.length);
        }
    }

    private static void assertClockWorks(byte[] image) {
        long[] time = new long[2];
        long before = System.nanoTime();
        assertEquals(0, call(image, CLOCK, CLOCK_MONOTONIC, time));
        long nanos = time[0] * 1_000_000_000 + time[1];
        assertTrue(
                nanos >= before && nanos <= System.nanoTime(),
                () -> "clock: " + nanos + ", time before the call: " + before);
    }

    @Test
    void functionsOfCopyCallThisKernelsVdso() throws IOException {
        assertClockWorks(HomeVdso.localImage().redirectTo(HomeVdso.localImage(), localVdsoAddress()));
    }

    @Test
    void missingFunctionBecomesSystemCall() throws IOException {
        byte[] bytes = localBytes.clone();
        ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putShort(60, (short) 0); // no sections, so no functions
        VdsoImage imageWithoutFunctions = new VdsoImage(bytes);
        assertFalse(HomeVdso.localImage().hasSameFunctions(imageWithoutFunctions));
        assertClockWorks(HomeVdso.localImage().redirectTo(imageWithoutFunctions, localVdsoAddress()));
    }

    @Test
    void getrandomDoesNotUseStateOfOtherKernel() throws IOException {
        if (HomeVdso.localImage().functions().containsKey("__vdso_getrandom")) {
            byte[] numbers = new byte[16];
            byte[] copy = HomeVdso.localImage().redirectTo(HomeVdso.localImage(), localVdsoAddress());
            assertEquals(
                    numbers.length, call(copy, "__vdso_getrandom", numbers, numbers.length, 0, new byte[512], 512));
            assertFalse(Arrays.equals(new byte[16], numbers));
        }
    }
}
