package org.fulcrum.runtime.guest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GuestGroupTest {
    /** All numbers are MiB. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "rises while the node has room, 200, 150, 1064, 1150",
        "falls when others take the room, 1150, 150, 164, 250",
        "leaves a margin on a full node, 1150, 150, 0, 182",
        "does not rise on a full node, 182, 180, 0, 182",
        "keeps the admitted memory, 182, 10, 0, 132"
    })
    void memoryLimitFollowsFreeMemory(String name, long limit, long used, long free, long next) {
        assertEquals(next << 20, GuestGroup.nextLimit(100L << 20, limit << 20, used << 20, free << 20), name);
    }
}
