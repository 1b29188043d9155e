package org.fulcrum.views.overview;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.MoveResult;

/** Counts the moves that no sample has counted yet. A snapshot lists only 64 moves, so the count remembers them. */
final class RecentMoves {
    private static final Duration MAX_AGE = Duration.ofMinutes(5);

    private final Map<String, Instant> byId = new HashMap<>();

    void update(ClusterSnapshot snapshot) {
        byId.values().removeIf(time -> time.plus(MAX_AGE).isBefore(snapshot.takenAt()));
        for (Activity move : snapshot.activities()) {
            move.result()
                    .filter(MoveResult::succeeded)
                    .ifPresent(_ -> byId.putIfAbsent(
                            move.process().home() + "#" + move.id(),
                            snapshot.takenAt().minusMillis(move.ageMillis())));
        }
    }

    /** Returns the number of moves after a time that have succeeded. */
    long succeededSince(Instant time) {
        return byId.values().stream().filter(time::isBefore).count();
    }
}
