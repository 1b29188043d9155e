package org.fulcrum.runtime.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the C library of a program is found, and where code can be placed near it. */
class CLibraryTest {
    private static final long MEGABYTE = 1 << 20;
    private static final int CODE = Vma.READ | Vma.EXEC;
    private static final long LIBRARIES = 0x7f00_0000_0000L;
    private static final Vma PROGRAM = mapping(0x40_0000, CODE, "/opt/solver");
    private static final Vma STACK = mapping(0x7ffc_0000_0000L, Vma.READ | Vma.WRITE, "[stack]");

    private static Vma mapping(long start, int protection, String path) {
        return new Vma(start, start + MEGABYTE, protection, false, 0, "08:01", path.startsWith("/") ? 7 : 0, path);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/usr/lib/x86_64-linux-gnu/libc.so.6",
                "/usr/lib64/libc-2.28.so (deleted)",
                "/lib/ld-musl-x86_64.so.1",
                "/usr/lib64/ld-2.28.so"
            })
    void dynamicLibraryIsFoundByItsName(String path) {
        Vma other = mapping(LIBRARIES, CODE, "/usr/lib/libcrypto.so.3");
        Vma library = mapping(LIBRARIES + MEGABYTE, CODE, path);
        assertEquals(
                List.of(library),
                CLibrary.of(List.of(PROGRAM, other, library), PROGRAM.start()).mappings());
    }

    @Test
    void staticProgramIsItsOwnLibraryAndGetsAnAddressBelowIt() {
        Vma data = mapping(PROGRAM.end(), Vma.READ | Vma.WRITE, PROGRAM.path());
        List<Vma> all = List.of(PROGRAM, data, mapping(LIBRARIES, Vma.READ, "/data/input"), STACK);
        CLibrary library = CLibrary.of(all, PROGRAM.start());
        assertEquals(List.of(PROGRAM), library.partsIn(all, true));
        assertEquals(List.of(data), library.partsIn(all, false));
        assertEquals(PROGRAM.start() - 2 * MEGABYTE, library.nearbyAddress(all, MEGABYTE));
    }

    @Test
    void nearbyAddressIsAboveAllLibrariesAndNotInAGapBetweenThem() {
        Vma last = mapping(LIBRARIES + 8 * MEGABYTE, CODE, "[vdso]");
        List<Vma> all = List.of(PROGRAM, mapping(LIBRARIES, CODE, "/lib/libc.so.6"), last, STACK);
        assertEquals(last.end() + MEGABYTE, CLibrary.of(all, PROGRAM.start()).nearbyAddress(all, MEGABYTE));
    }

    @Test
    void libraryIsFoundInPlainMemoryThatWasMergedWithOtherCode() {
        Vma library = mapping(LIBRARIES, CODE, "/lib/libc.so.6");
        Vma merged = new Vma(LIBRARIES - MEGABYTE, library.end(), CODE, false, 0, "00:00", 0, "");
        assertEquals(
                List.of(library.asMemory()),
                CLibrary.of(List.of(PROGRAM, library), PROGRAM.start()).partsIn(List.of(PROGRAM, merged), true));
    }
}
