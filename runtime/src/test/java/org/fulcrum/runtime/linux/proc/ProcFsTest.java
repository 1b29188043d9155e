package org.fulcrum.runtime.linux.proc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ProcFsTest {
    /** GlusterFS chooses its inode numbers at random. */
    @Test
    void inodeOfAMappingMayUseAll64Bits() {
        long inode = MappingLines.parse("7f00000-7f01000 r-xp 00000000 00:3b 12692032298411493932   /mnt/solver")
                .inode();

        assertEquals("12692032298411493932", Long.toUnsignedString(inode));
    }
}
