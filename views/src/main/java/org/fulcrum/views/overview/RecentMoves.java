package org.fulcrum.views.overview;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.ProcessKey;

/**
 * Counts the moves that this console has seen. A snapshot lists only 64 moves, so the count remembers up to 20,000 of
 * them.
 */
final class RecentMoves {
    private static final int MAX_MOVES = 20_000;

    /** The number alone is not unique, because a node counts from 1 after its restart. */
    private record MoveKey(long id, ProcessKey process, String target) {}

    private final SequencedMap<MoveKey, Instant> byId = new LinkedHashMap<>();

    void update(ClusterSnapshot snapshot) {
        for (Activity move : snapshot.activities()) {
            move.result()
                    .filter(MoveResult::succeeded)
                    .ifPresent(_ -> byId.putIfAbsent(
                            new MoveKey(move.id(), move.process(), move.to()),
                            snapshot.takenAt().minusMillis(move.ageMillis())));
        }
        while (byId.size() > MAX_MOVES) {
            byId.pollFirstEntry();
        }
    }

    /** Returns the number of moves after a time that have succeeded. */
    long succeededSince(Instant time) {
        return byId.values().stream().filter(time::isBefore).count();
    }
}
