package org.fulcrum.runtime.guest.marshal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests buffers that reach an unusable page. Only the page at 0x3000 is unusable. */
class BufferReachTest {
    private static boolean usable(long address) {
        return address < 0x3000 || address >= 0x4000;
    }

    private static boolean usablePart(long address, long length) {
        return address + length <= 0x3000 || address >= 0x4000;
    }

    @ParameterizedTest
    @CsvSource({
        "0x1000, 0, 0",
        "0x1000, 8192, 8192",
        "0x1000, 8193, 8192",
        "0x2ffb, 5, 5",
        "0x2ffb, 20, 5",
        "0x2ffb, 5000, 5",
        "0x3000, 1, 0",
        "0x3fff, 2, 0",
        "0x4000, 100000, 100000"
    })
    void usablePartOfBufferEndsAtUnusablePage(String address, int length, int expected) {
        long[] pieces = {Long.decode(address), length};
        assertEquals(expected, BufferReach.count(pieces, length, (at, bytes) -> false, BufferReachTest::usable));
        assertEquals(expected, BufferReach.count(pieces, length, BufferReachTest::usablePart, BufferReachTest::usable));
    }

    @ParameterizedTest
    @CsvSource({"5, 5", "10, 10", "15, 13", "30, 13"})
    void piecesAfterUnusableByteDoNotCount(int length, int expected) {
        long[] pieces = {0x1000, 10, 0x2ffd, 10, 0x1000, 10};
        assertEquals(expected, BufferReach.count(pieces, length, (at, bytes) -> false, BufferReachTest::usable));
        assertEquals(expected, BufferReach.count(pieces, length, BufferReachTest::usablePart, BufferReachTest::usable));
    }
}
