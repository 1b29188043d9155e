package org.fulcrum.runtime.member.membership;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.fulcrum.runtime.cluster.message.NodeReport;

/**
 * Asks nodes with many processes for their complete lists. The report of such a node has no room for all processes.
 * Nothing is asked while all reports are complete. Thread-safe.
 */
final class CompleteLists {
    /** Max ages of the lists: in general, and after an important change, in milliseconds. */
    enum Need {
        COMMAND(ListFetcher.STALE_MILLIS, 0),
        CONSOLE(ListFetcher.STALE_MILLIS, 1_000),
        /** The lists of a host or home node, for decisions; and all lists, for the archive. */
        BACKGROUND(10_000, 2_000);

        private final long maxAgeMillis;
        private final long maxAgeAfterChangeMillis;

        Need(long maxAgeMillis, long maxAgeAfterChangeMillis) {
            this.maxAgeMillis = maxAgeMillis;
            this.maxAgeAfterChangeMillis = maxAgeAfterChangeMillis;
        }
    }

    private static final long MAX_WAIT_MILLIS = 2_000;
    private static final int MAX_OPEN_REQUESTS = 32;

    /** A node that has given no answer is asked again after this time, in milliseconds. */
    private static final long RETRY_MILLIS = 5_000;

    private final ClusterState clusterState;
    private final Function<String, CompletableFuture<NodeReport>> ask;
    private final Map<String, CompletableFuture<?>> requests = new ConcurrentHashMap<>();

    CompleteLists(ClusterState clusterState, Function<String, CompletableFuture<NodeReport>> ask) {
        this.clusterState = clusterState;
        this.ask = ask;
    }

    /** Asks the wanted nodes whose lists are too old. The future completes with the last answer, or after 2 s. */
    synchronized CompletableFuture<Void> update(Need need, Predicate<String> isWanted) {
        List<CompletableFuture<?>> awaited = new ArrayList<>();
        for (String node : clusterState.membersWithIncompleteLists(need.maxAgeMillis, need.maxAgeAfterChangeMillis)) {
            if (isWanted.test(node)) {
                CompletableFuture<?> request = requests.get(node);
                if (request != null) {
                    awaited.add(request);
                } else if (requests.size() < MAX_OPEN_REQUESTS) {
                    awaited.add(request(node));
                }
            }
        }
        return CompletableFuture.allOf(awaited.toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<?> request(String node) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        requests.put(node, done.completeOnTimeout(false, MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS));
        CompletableFuture<?> unusedEnd = ask.apply(node).whenComplete((report, failed) -> {
            if (failed == null && report.name().equals(node)) {
                clusterState.receiveCompleteLists(report);
                requests.remove(node);
            } else {
                CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS)
                        .execute(() -> requests.remove(node));
            }
            done.complete(true);
        });
        return done;
    }
}
