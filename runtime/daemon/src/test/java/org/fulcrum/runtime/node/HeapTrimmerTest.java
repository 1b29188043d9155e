package org.fulcrum.runtime.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/** Checks when the garbage is collected, with a heap whose size the test sets. */
class HeapTrimmerTest {
    private long heapMebibytes = 40;
    private long liveMebibytes = 40;
    private int collections;

    private final HeapTrimmer trimmer = new HeapTrimmer(() -> heapMebibytes << 20, () -> {
        collections++;
        heapMebibytes = liveMebibytes;
    });

    private int collectionsAt(long mebibytes) {
        heapMebibytes = mebibytes;
        trimmer.trimIfGrown();
        return collections;
    }

    @Test
    void garbageIsCollectedOnlyAfterTheHeapHasGrown() {
        assertEquals(0, collectionsAt(66));
        assertEquals(1, collectionsAt(67));
        assertEquals(2, collectionsAt(67));
    }

    @Test
    void heapThatIsFullOfLiveDataIsCollectedOnce() {
        liveMebibytes = 400;
        assertEquals(1, collectionsAt(400));
        assertEquals(1, collectionsAt(500));
    }

    @Test
    void growthCountsFromTheSmallestSize() {
        assertEquals(0, collectionsAt(16));
        assertEquals(1, collectionsAt(40));
    }
}
