package org.fulcrum.runtime.linux;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.platform.Vma;

/**
 * Contains the parasite: code that the runtime puts into traced processes, so that their threads execute system calls
 * for the runtime. Also finds a free address for this code. Thread-safe.
 */
public final class Parasite {
    private static final byte[] CODE = load("parasite.bin");

    private Parasite() {}

    /** Returns a file with code that the runtime copies into processes. The code fits into one page. */
    static byte[] load(String file) {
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

    /** Writes the parasite's code into a page of a traced process. */
    static void install(int pid, long base) {
        write(pid, base, CODE);
    }

    /**
     * Returns the code of the injection point: a {@code syscall} instruction, and a loop in which a thread waits for a
     * tracer. This code needs no other part of the parasite.
     */
    static byte[] injectionPointCode() {
        return Arrays.copyOfRange(
                CODE,
                ParasiteLayout.INJECTION_POINT,
                ParasiteLayout.INJECTION_POINT + ParasiteLayout.INJECTION_POINT_BYTES);
    }

    /** Returns the code with which a thread completes a call that a move has interrupted. */
    static byte[] finishCode() {
        return Arrays.copyOfRange(CODE, ParasiteLayout.FINISH, ParasiteLayout.FINISH + ParasiteLayout.FINISH_BYTES);
    }

    /** Writes code into the memory of a traced process, even into pages that the process itself cannot write. */
    static void write(int pid, long address, byte[] code) {
        try (RandomAccessFile memory = new RandomAccessFile("/proc/" + pid + "/mem", "rw")) {
            memory.seek(address);
            memory.write(code);
        } catch (IOException e) {
            throw new UncheckedIOException("writing code into process " + pid, e);
        }
    }
}
