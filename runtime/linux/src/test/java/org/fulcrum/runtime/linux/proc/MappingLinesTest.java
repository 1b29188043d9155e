package org.fulcrum.runtime.linux.proc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.platform.VmaFlag;
import org.junit.jupiter.api.Test;

class MappingLinesTest {
    /** GlusterFS chooses its inode numbers at random. */
    @Test
    void inodeOfAMappingMayUseAll64Bits() {
        long inode = MappingLines.parse("7f00000-7f01000 r-xp 00000000 00:3b 12692032298411493932   /mnt/solver")
                .inode();

        assertEquals("12692032298411493932", Long.toUnsignedString(inode));
    }

    private static List<Vma> read(String text) throws IOException {
        return MappingLines.read(new ByteArrayInputStream(text.getBytes(StandardCharsets.ISO_8859_1)));
    }

    @Test
    void mappingThatGrewWhileTheFileWasReadReplacesEarlierLines() throws IOException {
        List<Vma> mappings = read("""
        1000-4000 rw-p 00000000 00:00 0
        5000-6000 rw-p 00000000 00:00 0
        3000-9000 rw-p 00000000 00:00 0
        ffffffffff600000-ffffffffff601000 --xp 00000000 00:00 0  [vsyscall]
        """);

        assertEquals(
                List.of("1000-3000", "3000-9000", "ffffffffff600000-ffffffffff601000"),
                mappings.stream()
                        .map(v -> Long.toHexString(v.start()) + "-" + Long.toHexString(v.end()))
                        .toList());
    }

    @Test
    void flagsBelongToTheirMappingAlsoAfterALongPath() throws IOException {
        String path = "/a b".repeat(5000);
        List<Vma> mappings = read("1000-2000 r--p 00000000 fe:00 7     " + path + "\n" + """
        Anonymous:             0 kB
        SwapPss:               8 kB
        VmFlags: rd mr dd
        2000-3000 rw-p 00001000 fe:00 7     /b
        Anonymous:            40 kB
        Swap:                  0 kB
        VmFlags: rd wr lo
        """);

        assertEquals(List.of(path, "/b"), mappings.stream().map(Vma::path).toList());
        assertEquals(
                List.of(VmaFlag.NOT_DUMPED.bit() | VmaFlag.UNCHANGED.bit(), VmaFlag.LOCKED.bit()),
                mappings.stream().map(Vma::flags).toList());
    }
}
