package org.fulcrum.runtime.member.membership;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.fulcrum.runtime.core.gossip.MemberTable;

/**
 * Requests lists of processes and moves from members that have not sent their lists recently. Snapshots contain these
 * lists. In a cluster of up to 9 members no requests are needed, because all members send their lists to each other.
 * Thread-safe.
 */
final class ListFetcher {
    /** Age from which lists are requested again, milliseconds. */
    static final long STALE_MILLIS = 2 * MemberTable.PERIOD_MILLIS;

    /** Max number of members that are asked at the same time. */
    static final int MAX_PENDING = 64;

    /** Max time that a snapshot waits for lists, milliseconds. Lists that arrive later are in the next snapshot. */
    static final long WAIT_MILLIS = 500;

    /**
     * After a member fails to send its lists in time, snapshots do not wait for this member for this many milliseconds.
     */
    static final long SKIP_MILLIS = 10_000;

    private static final long STEP_MILLIS = 5;

    private final ClusterState clusterState;
    private final Consumer<Collection<String>> requestSender;
    private final Map<String, Long> skippedSinceMillis = new ConcurrentHashMap<>();

    private final Map<String, Long> askedAtMillis = new HashMap<>();

    ListFetcher(ClusterState clusterState, Consumer<Collection<String>> requestSender) {
        this.clusterState = clusterState;
        this.requestSender = requestSender;
    }

    /** Returns how many members are asked at once. Eight such batches reach all members. */
    static int batchSize(int members) {
        return Math.max(MAX_PENDING, Math.ceilDiv(members, 8));
    }

    /**
     * Requests one batch of old lists, and does not wait for the answers. A console calls this five times per second.
     * Members that do not answer are asked again after 1 s, but only after all others.
     */
    synchronized void requestOldLists() {
        long now = nowMillis();
        List<String> stale = clusterState.membersWithListsOlderThan(STALE_MILLIS);
        askedAtMillis.keySet().retainAll(new HashSet<>(stale));
        List<String> next = stale.stream()
                .filter(name ->
                        !askedAtMillis.containsKey(name) || now - askedAtMillis.get(name) >= MemberTable.PERIOD_MILLIS)
                .sorted(Comparator.comparingLong(name -> askedAtMillis.getOrDefault(name, Long.MIN_VALUE)))
                .limit(batchSize(clusterState.size()))
                .toList();
        if (!next.isEmpty()) {
            next.forEach(name -> askedAtMillis.put(name, now));
            requestSender.accept(next);
        }
    }

    /**
     * Requests lists from all members whose lists are old. Waits until all have answered or {@link #WAIT_MILLIS} is
     * over.
     */
    void requestAndAwait() {
        skippedSinceMillis.values().removeIf(at -> nowMillis() - at > SKIP_MILLIS);
        long end = nowMillis() + WAIT_MILLIS;
        Set<String> asked = new HashSet<>();
        List<String> missing = missing();
        while (!missing.isEmpty() && nowMillis() < end) {
            requestNext(missing, asked);
            try {
                Thread.sleep(STEP_MILLIS);
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                return;
            }
            missing = missing();
        }
        missing.stream().filter(asked::contains).forEach(name -> skippedSinceMillis.put(name, nowMillis()));
    }

    private void requestNext(List<String> missing, Set<String> asked) {
        long pending = missing.stream().filter(asked::contains).count();
        List<String> next = missing.stream()
                .filter(name -> !asked.contains(name))
                .limit(Math.max(0, MAX_PENDING - pending))
                .toList();
        if (!next.isEmpty()) {
            requestSender.accept(next);
            asked.addAll(next);
        }
    }

    private List<String> missing() {
        return clusterState.membersWithListsOlderThan(STALE_MILLIS).stream()
                .filter(name -> !skippedSinceMillis.containsKey(name))
                .toList();
    }

    private static long nowMillis() {
        return System.nanoTime() / 1_000_000;
    }
}
