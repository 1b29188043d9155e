package org.fulcrum.runtime.guest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests how long promised memory counts. */
class MemoryPromisesTest {
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicLong taken = new AtomicLong();
    private final MemoryPromises promises = new MemoryPromises(nanos::get, pid -> taken.get());

    private long free() {
        return 1000 - taken.get();
    }

    @Test
    void promiseCountsOnceUntilSlowMoveEnds() {
        MemoryPromises.Promise promise = promises.offer(600, 60_000);
        promise.confirm();
        promise.takenBy(7);
        nanos.addAndGet(TimeUnit.HOURS.toNanos(1));
        taken.set(200);
        assertEquals(400, promises.unpromised(this::free));
        promise.close();
        assertEquals(800, promises.unpromised(this::free));
    }

    @Test
    void offerExpiresIfMoveDoesNotBegin() {
        promises.offer(600, 60_000);
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(59));
        assertEquals(1, promises.offerCount());
        assertEquals(400, promises.unpromised(this::free));
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));
        assertEquals(1000, promises.unpromised(this::free));
    }

    @Test
    void grownProgramGetsOnlyMemoryThatIsNotPromisedToOthers() {
        promises.promise(600);
        MemoryPromises.Promise grown = promises.promise(100);
        assertFalse(grown.raise(401, this::free));
        assertTrue(grown.raise(400, this::free));
        assertEquals(0, promises.unpromised(this::free));
    }
}
