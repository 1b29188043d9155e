package org.fulcrum.views.activity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.views.Samples;
import org.junit.jupiter.api.Test;

class EndedMovesTest {
    private final EndedMoves moves = new EndedMoves();

    private static Activity move(long id, Optional<MoveResult> result) {
        return new Activity(id, new ProcessKey("n1", 7), "n1", "n2", MovePhase.DONE, 0, 0, 1_000, result, "");
    }

    private List<String> after(Duration time, Activity... reported) {
        ClusterSnapshot now = Samples.cluster();
        return moves
                .with(new ClusterSnapshot(
                        now.takenAt().plus(time),
                        now.self(),
                        now.nodes(),
                        List.of(),
                        List.of(reported),
                        List.of(),
                        now.policy(),
                        now.sites(),
                        List.of(),
                        List.of()))
                .stream()
                .map(move -> move.id() + " after " + move.ageMillis())
                .toList();
    }

    @Test
    void endedMoveOutlivesTheRebootOfItsNodeForFifteenMinutes() {
        after(
                Duration.ZERO,
                move(1, Optional.of(new MoveResult.Moved(new MoveCost("n1", "n2", 1, 1, 1)))),
                move(2, Optional.empty()));

        assertEquals(List.of("1 after 61000"), after(Duration.ofMinutes(1)));
        assertEquals(List.of(), after(Duration.ofMinutes(15)));
    }
}
