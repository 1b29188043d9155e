package org.fulcrum.runtime.move.steps;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.ProcessKey;
import org.junit.jupiter.api.Test;

class MoveActivitiesTest {
    private final MoveActivities activities = new MoveActivities(() -> {});

    private MoveProgress begin(int pid) {
        return activities.begin(new ProcessKey("n1", pid), "n1", "n2", "", MoveCause.ORDER, MoveTiming.ofPause(300));
    }

    @Test
    void longMoveStaysListedBehindManyThatHaveEnded() {
        MoveProgress first = begin(1);
        List<MoveProgress> later = IntStream.range(2, 200).mapToObj(this::begin).toList();
        later.forEach(move -> move.finish(new MoveResult.Ended()));

        assertEquals(64, activities.list().size());
        assertEquals(first.id(), activities.list().getLast().id());
    }
}
