package org.fulcrum.views.activity;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.ClusterSnapshot;

/** Remembers the moves that have ended. A node reports only its own moves, and forgets them when it reboots. */
final class EndedMoves {
    private static final int MAX_MOVES = 64;
    private static final Duration MAX_AGE = Duration.ofMinutes(15);

    private record Seen(Activity move, Instant at) {
        Activity asOf(Instant now) {
            return move.plusAge(Duration.between(at, now).toMillis());
        }
    }

    private final Map<String, Seen> byKey = new HashMap<>();

    /** Returns a key that is unique in the cluster. After a reboot, a node uses the same numbers again. */
    static String key(Activity move) {
        return move.process() + "#" + move.id() + move.job().orElse("");
    }

    /** Returns the moves of a snapshot together with the earlier ones that it lacks, newest first. */
    List<Activity> with(ClusterSnapshot snapshot) {
        Instant now = snapshot.takenAt();
        Map<String, Activity> all = new LinkedHashMap<>();
        snapshot.activities().forEach(move -> all.put(key(move), move));
        byKey.forEach((key, seen) -> {
            if (seen.asOf(now).ageMillis() < MAX_AGE.toMillis()) {
                all.putIfAbsent(key, seen.asOf(now));
            }
        });
        List<Activity> moves = all.values().stream()
                .sorted(Comparator.comparingLong(Activity::ageMillis))
                .limit(MAX_MOVES)
                .toList();
        byKey.clear();
        moves.stream()
                .filter(move -> move.result().isPresent())
                .forEach(move -> byKey.put(key(move), new Seen(move, now)));
        return moves;
    }
}
