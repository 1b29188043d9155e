package org.fulcrum.runtime.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ResourceUsageTest {
    private static final List<Long> COUNTS = Collections.nCopies(ResourceUsage.COUNTS, 3L);

    private static ResourceUsage of(long clockMicros, long user, long system) {
        return new ResourceUsage(1000 * clockMicros, user, system, 10, COUNTS);
    }

    @Test
    void usageIsWrittenInKernelFormat() {
        ByteBuffer rusage = ByteBuffer.allocate(ResourceUsage.RUSAGE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        ResourceUsage used = of(5_000_000, 3_200_001, 1_799_999);
        used.write(rusage);
        assertEquals(0, rusage.remaining());
        assertEquals(3, rusage.getLong(0));
        assertEquals(200_001, rusage.getLong(8));
        assertEquals(used, ResourceUsage.read(used.clockNanos(), rusage.flip()));
    }

    /** The kernel reports the system time only in ticks of 10 ms, but the total time exactly. */
    @Test
    void userAndSystemTimeNeverDecrease() {
        ResourceUsage earlier = of(25_000, 14_000, 11_000);
        assertEquals(of(26_000, 15_000, 11_000), of(26_000, 0, 10_000).neverBelow(earlier));
        assertEquals(of(26_000, 14_000, 12_000), of(26_000, 0, 20_000).neverBelow(earlier));
        assertEquals(of(45_000, 25_000, 20_000), of(45_000, 0, 20_000).neverBelow(earlier));
        ResourceUsage aheadOfClock = of(26_000, 15_300, 11_000);
        assertEquals(aheadOfClock, aheadOfClock.neverBelow(earlier));
    }

    @Test
    void usageMissingAtHomeIsAddedWhenProcessLeavesAgain() {
        ProcessUsage away = new ProcessUsage(of(90, 60, 30), Map.of(1, of(50, 40, 10), 2, of(40, 20, 20)));
        ProcessUsage home = new ProcessUsage(of(70, 20, 50), Map.of(1, of(30, 10, 20)));
        ProcessUsage missing = away.missingIn(home);
        assertEquals(20_000, missing.total().clockNanos());
        assertEquals(0, missing.total().systemMicros());
        ProcessUsage later = new ProcessUsage(of(75, 22, 53), Map.of(1, of(35, 12, 23), 3, of(1, 1, 0)));
        ProcessUsage leaving = later.plus(missing);
        assertEquals(95_000, leaving.total().clockNanos());
        assertEquals(55_000, leaving.thread(1).clockNanos());
        assertEquals(1_000, leaving.thread(3).clockNanos());
    }
}
