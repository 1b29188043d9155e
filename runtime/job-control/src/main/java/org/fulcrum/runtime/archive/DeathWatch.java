package org.fulcrum.runtime.archive;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.fulcrum.runtime.cluster.ControlPlane;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.jspecify.annotations.Nullable;

/**
 * Notices nodes that may have died: they have sent no farewell, are missing in the group's view, and have been silent
 * for 8 s. Also notices a new incarnation without a farewell. {@link LossVerdict} decides whether a node is dead. Does
 * no I/O. Not thread-safe.
 */
final class DeathWatch {

    /** Min silence of a node that does not respond, milliseconds. */
    static final long SILENCE_MILLIS = 8_000;

    /** In a larger site, a farewell reaches most nodes only by gossip. It gets this time, in milliseconds. */
    static final long FAREWELL_MILLIS = 10_000;

    /** Time in which a node that has started receives the known losses, milliseconds. */
    static final long START_MILLIS = 10_000;

    /** Time in which the parts of a group merge after an outage, milliseconds. */
    static final long MERGE_MILLIS = 30_000;

    /** The last news of a node. {@code presentAtMillis} is the last time at which the node was in the view. */
    private record LastNews(NodeReport report, long sentAtMillis, long presentAtMillis) {}

    /**
     * The possible death of a node.
     *
     * @param last the node's last report
     * @param silentMillis age of this report
     * @param restarted whether the runtime was started again before the node counted as dead
     */
    record Death(NodeReport last, long silentMillis, boolean restarted) {}

    private final BiPredicate<String, Long> hasLeft;
    private final Map<String, LastNews> watched = new TreeMap<>();
    private long waitUntilMillis;
    private boolean isolated;

    /** Creates the watch. {@code hasLeft} tests whether an incarnation of a node has sent a farewell. */
    DeathWatch(BiPredicate<String, Long> hasLeft, long nowMillis) {
        this.hasLeft = hasLeft;
        waitUntilMillis = nowMillis + START_MILLIS;
    }

    /**
     * Returns whether this node has probably lost its own connection: it hears nobody, and several nodes are silent.
     */
    boolean isIsolated() {
        return isolated;
    }

    /** Forgets all nodes, because other nodes watch them now. */
    void clear() {
        watched.clear();
    }

    /** Returns the deaths that are not among the known losses. The time comes from a monotonic clock. */
    List<Death> update(SiteView site, Map<String, Loss> losses, long nowMillis) {
        List<Death> deaths = new ArrayList<>();
        site.nodes().filter(row -> !row.name().equals(site.self())).forEach(row -> {
            LastNews before = watched.get(row.name());
            if (before != null
                    && before.report.incarnation() < row.report().incarnation()
                    && !isExplained(before.report, losses)) {
                boolean quickly = nowMillis - before.sentAtMillis < SILENCE_MILLIS + FAREWELL_MILLIS;
                deaths.add(new Death(before.report, nowMillis - before.sentAtMillis, quickly));
            }
            watched.put(row.name(), lastNews(row, before, site.inView().contains(row.name()), nowMillis));
        });
        watched.values().removeIf(news -> isExplained(news.report, losses));

        boolean wasIsolated = isolated;
        isolated = !site.hearsAnotherMember() && watched.size() > 1;
        if (wasIsolated && watched.values().stream().anyMatch(news -> news.presentAtMillis < nowMillis)) {
            waitUntilMillis = nowMillis + MERGE_MILLIS;
        }
        if (!isolated && nowMillis >= waitUntilMillis) {
            long farewellMillis = site.members().size() > ControlPlane.FAN_OUT + 1 ? FAREWELL_MILLIS : 0;
            watched.values().stream()
                    .filter(news -> nowMillis - news.sentAtMillis >= SILENCE_MILLIS
                            && nowMillis - news.presentAtMillis > farewellMillis)
                    .forEach(news -> deaths.add(new Death(news.report, nowMillis - news.sentAtMillis, false)));
        }
        return deaths;
    }

    private static LastNews lastNews(
            MemberTable.Row<NodeReport> row, @Nullable LastNews before, boolean inView, long nowMillis) {
        NodeReport report = row.report();
        if (before == null || before.report.incarnation() != report.incarnation()) {
            return new LastNews(report, nowMillis - row.ageMillis(), nowMillis);
        }
        // Cached lists expire after 60 s.
        boolean lacksLists = report.homes().isEmpty() && report.guests().isEmpty() && report.unlistedProcesses() > 0;
        return new LastNews(
                lacksLists ? report.withLists(before.report, 0) : report,
                nowMillis - row.ageMillis(),
                inView ? nowMillis : before.presentAtMillis);
    }

    /** Returns whether a farewell or a known loss explains why no newer report follows this one. */
    private boolean isExplained(NodeReport report, Map<String, Loss> losses) {
        Loss loss = losses.get(report.name());
        return hasLeft.test(report.name(), report.incarnation())
                || (loss != null
                        && (loss.incarnation() > report.incarnation()
                                || (loss.incarnation() == report.incarnation()
                                        && (!loss.back() || loss.sequence() >= report.sequence()))));
    }
}
