package org.fulcrum.app;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.NodeSnapshot;

/** Finds out from snapshots whether the console still receives news of its cluster. Thread-safe. */
final class NewsWatch {
    /** Age of the latest news from which the connection counts as lost. Nodes send news once per second. */
    static final Duration TIMEOUT = Duration.ofSeconds(6);

    private final Clock clock;
    private volatile Instant latestNews;

    NewsWatch(Clock clock) {
        this.clock = clock;
        this.latestNews = clock.instant();
    }

    /** Takes a snapshot that has just arrived. A console without a connection also makes snapshots, of old news. */
    synchronized void receive(ClusterSnapshot snapshot) {
        snapshot.nodes().stream()
                .filter(node -> !node.observer())
                .mapToLong(NodeSnapshot::ageMillis)
                .min()
                .ifPresent(age -> latestNews =
                        Collections.max(List.of(latestNews, clock.instant().minusMillis(age))));
    }

    /** Returns the time since the latest news of any node. */
    Duration silence() {
        return Duration.between(latestNews, clock.instant());
    }

    boolean isLost() {
        return silence().compareTo(TIMEOUT) >= 0;
    }
}
