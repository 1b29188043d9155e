package org.fulcrum.runtime.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.fulcrum.runtime.work.SystemWork;
import org.junit.jupiter.api.Test;

/** Tests the answers of a controller that is slower than its callers' timeout. */
class LatestAnswerTest {
    @Test
    void lateAnswerServesLaterCallersUntilItIsTooOld() {
        Semaphore answers = new Semaphore(0);
        AtomicLong clock = new AtomicLong();
        AtomicInteger count = new AtomicInteger();
        LatestAnswer<Integer> latest = new LatestAnswer<>(
                SystemWork.INSTANCE,
                "test",
                () -> {
                    answers.acquireUninterruptibly();
                    return count.incrementAndGet();
                },
                Duration.ofSeconds(2),
                clock::get);
        assertEquals(Optional.empty(), latest.get(Duration.ZERO));
        answers.release();
        assertEquals(Optional.of(1), latest.get(Duration.ofMinutes(1)));

        clock.set(Duration.ofSeconds(60).toNanos());
        assertEquals(Optional.of(1), latest.get(Duration.ZERO));
        assertFalse(latest.isCurrent());
        clock.set(Duration.ofSeconds(91).toNanos());
        assertEquals(Optional.empty(), latest.get(Duration.ZERO));
        answers.release();
        assertEquals(Optional.of(2), latest.get(Duration.ofMinutes(1)));
    }
}
