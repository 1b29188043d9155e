package org.fulcrum.runtime.platform;

import java.util.List;
import java.util.regex.Pattern;

/**
 * The memory of a program's C library, glibc or musl. For a static program, this is the whole program file.
 *
 * @param mappings private mappings of the library and of its dynamic loader, ascending
 */
public record CLibrary(List<Vma> mappings) {
    private static final Pattern NAME_START =
            Pattern.compile("libc\\.so|libc-[0-9]|libc\\.musl|ld-linux|ld-musl|ld-[0-9]");

    /** Min size of a gap that lies above all libraries and not between two of them, in bytes. */
    private static final long LARGE_GAP_BYTES = 32 << 20;

    /** Distance between a new mapping and its neighbour, in bytes. The kernel could merge adjacent mappings. */
    private static final long DISTANCE_BYTES = 1 << 20;

    /** Programs that are not position independent are loaded below this address. */
    private static final long LOW_ADDRESSES = 1L << 32;

    /** Copies the list. */
    public CLibrary {
        mappings = List.copyOf(mappings);
    }

    /**
     * Finds the C library among the mappings of a process.
     *
     * @param programCode an address in the code of the program file
     */
    public static CLibrary of(List<Vma> all, long programCode) {
        List<Vma> files =
                all.stream().filter(v -> v.fileBacked() && !v.shared()).toList();
        List<Vma> dynamic = files.stream()
                .filter(v -> NAME_START
                        .matcher(v.path().substring(v.path().lastIndexOf('/') + 1))
                        .lookingAt())
                .toList();
        if (!dynamic.isEmpty()) {
            return new CLibrary(dynamic);
        }
        return new CLibrary(files.stream()
                .filter(v -> v.overlaps(programCode, programCode + 1))
                .flatMap(program -> files.stream().filter(v -> v.path().equals(program.path())))
                .toList());
    }

    /**
     * Returns the readable parts of other mappings that lie at the library's addresses. After a stay on a host without
     * the library's file, they are plain memory.
     *
     * @param executable true for the code, false for the data
     */
    public List<Vma> partsIn(List<Vma> current, boolean executable) {
        return mappings.stream()
                .flatMap(own -> current.stream()
                        .filter(v -> v.overlaps(own.start(), own.end()))
                        .map(v -> v.slice(own.start(), own.end())))
                .filter(v -> !v.shared() && (v.protection() & Vma.READ) != 0)
                .filter(v -> ((v.protection() & Vma.EXEC) != 0) == executable)
                .toList();
    }

    /**
     * Returns an address for a new mapping close to the library, or 0 if there is none. The kernel does not give this
     * address to mmap(2) or to the heap: it lies below a program with a fixed address, or above all libraries.
     *
     * @param current all mappings of the process, ascending
     */
    public long nearbyAddress(List<Vma> current, long bytes) {
        if (mappings.isEmpty()) {
            return 0;
        }
        long start = mappings.getFirst().start();
        if (start < LOW_ADDRESSES) {
            return Math.max(0, start - DISTANCE_BYTES - bytes);
        }
        for (int i = 1; i < current.size(); i++) {
            long gap = current.get(i - 1).end();
            if (gap >= mappings.getLast().end() && current.get(i).start() - gap >= LARGE_GAP_BYTES) {
                return gap + DISTANCE_BYTES;
            }
        }
        return 0;
    }
}
