package org.fulcrum.runtime.slurm.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class AllocationsTest {
    @Test
    void requeuedJobGetsItsNewNodesAndKeepsThemWhileTheControllerIsDown() {
        Deque<String> answers = new ArrayDeque<>(List.of("n2", "n3"));
        AtomicLong seconds = new AtomicLong();
        Allocations allocations = new Allocations(
                _ -> Optional.of(
                        Set.of(Optional.ofNullable(answers.poll()).orElseThrow(() -> new IOException("down")))),
                () -> TimeUnit.SECONDS.toNanos(seconds.get()));
        List<Set<String>> seen = LongStream.of(0, 29, 30, 90)
                .mapToObj(time -> {
                    seconds.set(time);
                    return allocations.current("12");
                })
                .toList();
        assertEquals(List.of(Set.of("n2"), Set.of("n2"), Set.of("n3"), Set.of("n3")), seen);
    }
}
