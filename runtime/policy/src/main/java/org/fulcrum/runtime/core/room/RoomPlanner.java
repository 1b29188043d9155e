package org.fulcrum.runtime.core.room;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Chooses the waiting job that gets room next. Remembers the outcomes of its plans, and pauses if their room stays
 * unused. All times are in seconds.
 */
public final class RoomPlanner {
    /** The default of {@code slurm.defragment.wait}. */
    public static final Duration DEFAULT_WAIT = Duration.ofMinutes(5);

    /** A migration must gain at least this time, and a job migrates at most once in it. */
    static final long HOUR = 3_600;

    /** Besides the first job of the queue, the first jobs of this many users are considered. */
    private static final int MAX_USERS = 10;

    /** These further jobs must have waited this many times longer than the first. */
    private static final int FURTHER_WAITS = 12;

    private static final long MAX_PAUSE = 4 * HOUR;

    private final long minWait;
    private final Map<String, Long> unusedAtByJob = new HashMap<>();
    private long pause;
    private long pausedUntil = Long.MIN_VALUE;

    /** Creates a planner that helps the first job of the queue after it has waited for {@code minWait}. */
    public RoomPlanner(Duration minWait) {
        this.minWait = minWait.toSeconds();
    }

    /** Returns the time between two plans. */
    public long intervalSeconds() {
        return Math.max(2, minWait / 5);
    }

    /** Returns the plan for the first waiting job that a few migrations would help. */
    public Optional<RoomPlan> plan(QueueState state) {
        unusedAtByJob.values().removeIf(time -> state.now() - time >= HOUR);
        if (state.now() < pausedUntil) {
            return Optional.empty();
        }
        return candidates(state).stream()
                .flatMap(job -> new RoomSearch(state, job, 2 * minWait).plan().stream())
                .findFirst();
    }

    private List<QueueState.Waiting> candidates(QueueState state) {
        List<QueueState.Waiting> candidates = new ArrayList<>();
        Set<Integer> users = new HashSet<>();
        for (QueueState.Waiting job : state.waiting()) {
            long wait = users.isEmpty() ? minWait : FURTHER_WAITS * minWait;
            if (users.add(job.user())
                    && state.now() - job.eligible() >= wait
                    && job.expectedStart() - state.now() >= HOUR
                    && !unusedAtByJob.containsKey(job.id())) {
                candidates.add(job);
            }
            if (users.size() > MAX_USERS) {
                break;
            }
        }
        return candidates;
    }

    /** Notes that the job of a plan has started in its room. */
    public void noteStart() {
        pause = 0;
    }

    /** Notes that the job of a plan still waits. Returns the pause of all planning, which doubles each time. */
    public Duration noteUnusedRoom(String job, long now) {
        unusedAtByJob.put(job, now);
        pause = Math.min(MAX_PAUSE, Math.max(minWait, 2 * pause));
        pausedUntil = now + pause;
        return Duration.ofSeconds(pause);
    }
}
