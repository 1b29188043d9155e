package org.fulcrum.runtime.home;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Removes the deputy's own descriptors from a range of descriptors. */
class DescriptorRangeTest {
    private static final long MAX_DESCRIPTOR = 0xffff_ffffL;

    private static DescriptorRange range(long first, long last) {
        return new DescriptorRange(first, last);
    }

    @Test
    void descriptorsOfDeputyAreRemovedFromRange() {
        assertEquals(
                List.of(range(3, 900), range(902, 909), range(912, MAX_DESCRIPTOR)),
                range(3, MAX_DESCRIPTOR).without(List.of(911, 901, 910)));
    }

    @Test
    void descriptorsAtEndsOfRangeAreRemoved() {
        assertEquals(List.of(range(11, 19)), range(10, 20).without(List.of(20, 10, 5, 25)));
        assertEquals(List.of(), range(10, 10).without(List.of(10)));
        assertEquals(List.of(range(3, 20)), range(3, 20).without(List.of()));
    }

    @Test
    void invalidRangeIsLeftForKernelToReject() {
        assertEquals(List.of(range(20, 3)), range(20, 3).without(List.of(10)));
    }
}
