package org.fulcrum.runtime.linux.trace;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.linux.sys.ActiveTimeouts;
import org.fulcrum.runtime.platform.Vma;

/**
 * Contains the parasite: code that the runtime puts into traced processes, so that their threads execute system calls
 * for the runtime. Also finds a free address for this code. Thread-safe.
 */
public final class Parasite {
    private static final byte[] CODE = load("parasite.bin");

    /** PARASITE_ORPHAN_MILLISECONDS of parasite.h. */
    private static final int COMPILED_TIMEOUT_MILLIS = 300_000;

    private static final int[] TIMEOUT_OFFSETS = IntStream.rangeClosed(0, CODE.length - Integer.BYTES)
            .filter(offset ->
                    ByteBuffer.wrap(CODE).order(ByteOrder.LITTLE_ENDIAN).getInt(offset) == COMPILED_TIMEOUT_MILLIS)
            .toArray();

    private Parasite() {}

    /** Returns a file with code that the runtime copies into processes. The code fits into one page. */
    public static byte[] load(String file) {
        String name = "/native/x86_64/" + file;
        try (InputStream in = Parasite.class.getResourceAsStream(name)) {
            if (in == null) {
                throw new IllegalStateException("this build lacks " + name);
            }
            byte[] code = in.readAllBytes();
            if (code.length > ParasiteLayout.CODE_BYTES) {
                throw new IllegalStateException(name + " is larger than its page: " + code.length + " bytes");
            }
            return code;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a base address at which a region of {@code bytes} bytes overlaps none of the mappings. */
    public static long findBase(List<Vma> mappings, long bytes) {
        long base = ParasiteLayout.FIRST_BASE;
        while (occupied(mappings, base, base + bytes)) {
            base += ParasiteLayout.BASE_STEP;
        }
        return base;
    }

    private static boolean occupied(List<Vma> mappings, long from, long to) {
        return mappings.stream().anyMatch(v -> v.overlaps(from, to));
    }

    /** Returns the code with the time that a process waits for a new runtime. */
    private static byte[] withTimeout(Duration timeout) {
        if (TIMEOUT_OFFSETS.length != 2) {
            throw new IllegalStateException(
                    "parasite.bin has its timeout " + TIMEOUT_OFFSETS.length + " times, not twice");
        }
        ByteBuffer code = ByteBuffer.wrap(CODE.clone()).order(ByteOrder.LITTLE_ENDIAN);
        for (int offset : TIMEOUT_OFFSETS) {
            code.putInt(offset, (int) timeout.toMillis());
        }
        return code.array();
    }

    /** Writes the parasite's code into a page of a traced process. */
    public static void install(int pid, long base) {
        write(pid, base, withTimeout(ActiveTimeouts.get().reconnect()));
    }

    /**
     * Returns the code of the injection point: a {@code syscall} instruction, and a loop in which a thread waits for a
     * tracer. This code needs no other part of the parasite.
     */
    static byte[] injectionPointCode() {
        return Arrays.copyOfRange(
                withTimeout(ActiveTimeouts.get().reconnect()),
                ParasiteLayout.INJECTION_POINT,
                ParasiteLayout.INJECTION_POINT + ParasiteLayout.INJECTION_POINT_BYTES);
    }

    /** Returns whether bytes are the code of the injection point. Another runtime may have written another timeout. */
    static boolean isInjectionPointCode(byte[] bytes) {
        byte[] expected = injectionPointCode();
        for (int offset : TIMEOUT_OFFSETS) {
            int at = offset - ParasiteLayout.INJECTION_POINT;
            if (at >= 0 && at < expected.length) {
                System.arraycopy(bytes, at, expected, at, Integer.BYTES);
            }
        }
        return Arrays.equals(bytes, expected);
    }

    /** Returns the code with which a thread completes a call that a move has interrupted. */
    public static byte[] finishCode() {
        return Arrays.copyOfRange(CODE, ParasiteLayout.FINISH, ParasiteLayout.FINISH + ParasiteLayout.FINISH_BYTES);
    }

    /** Writes code into the memory of a traced process, even into pages that the process itself cannot write. */
    public static void write(int pid, long address, byte[] code) {
        try (RandomAccessFile memory = new RandomAccessFile("/proc/" + pid + "/mem", "rw")) {
            memory.seek(address);
            memory.write(code);
        } catch (IOException e) {
            throw new UncheckedIOException("writing code into process " + pid, e);
        }
    }
}
