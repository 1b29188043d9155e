package org.fulcrum.runtime.member.membership;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.gossip.MemberTable;

/**
 * Stores the lists of processes and moves that other members have sent to this member. Gossip does not contain these
 * lists. Not thread-safe.
 */
final class ReportCache {
    /** Age of lists that are missing, or that are out of date after an important change. */
    static final long MISSING = Long.MAX_VALUE;

    private static final long MAX_AGE_MILLIS = 60_000;

    /** A member whose report is older would probably not answer a question. */
    private static final long MAX_SILENCE_MILLIS = 5_000;

    private static final int MAX_REPORTS = 4096;

    private final Map<String, CachedReport> reports = new HashMap<>();

    /**
     * The reports of one member.
     *
     * @param latest the latest report, as it has arrived
     * @param report the latest report, with the further processes of {@code complete}
     */
    private record CachedReport(
            NodeReport latest, long receivedAtMillis, Optional<Complete> complete, NodeReport report) {
        static CachedReport of(NodeReport latest, long receivedAtMillis, Optional<Complete> complete) {
            Optional<Complete> usable = complete.filter(c -> c.report.incarnation() == latest.incarnation()
                    && receivedAtMillis - c.receivedAtMillis <= MAX_AGE_MILLIS);
            NodeReport report = latest.unlistedProcesses() == 0
                    ? latest
                    : usable.map(c -> latest.completedBy(c.report)).orElse(latest);
            return new CachedReport(latest, receivedAtMillis, usable, report);
        }
    }

    /** The latest report of a member that lists all its processes. */
    private record Complete(NodeReport report, long receivedAtMillis) {}

    private static boolean isOlder(NodeReport one, NodeReport other) {
        return one.incarnation() < other.incarnation()
                || (one.incarnation() == other.incarnation() && one.sequence() < other.sequence());
    }

    void store(NodeReport report, long nowMillis) {
        CachedReport cached = reports.get(report.name());
        if (cached == null && reports.size() >= MAX_REPORTS) {
            return;
        }
        Optional<Complete> complete = cached == null ? Optional.empty() : cached.complete;
        if (report.unlistedProcesses() == 0
                && complete.filter(known -> isOlder(report, known.report)).isEmpty()) {
            complete = Optional.of(new Complete(report, nowMillis));
        }
        reports.put(
                report.name(),
                cached != null && isOlder(report, cached.latest)
                        ? CachedReport.of(cached.latest, cached.receivedAtMillis, complete)
                        : CachedReport.of(report, nowMillis, complete));
    }

    /**
     * Returns the members whose reports have no room for all processes, and whose complete lists are missing or old.
     *
     * @param maxAgeMillis max age of the complete lists
     * @param maxAgeAfterChangeMillis their max age if the member has reported an important change since
     */
    List<String> incomplete(long maxAgeMillis, long maxAgeAfterChangeMillis, long nowMillis) {
        return reports.values().stream()
                .filter(cached -> cached.latest.unlistedProcesses() > 0
                        && nowMillis - cached.receivedAtMillis < MAX_SILENCE_MILLIS)
                .filter(cached -> cached.complete
                        .filter(known -> nowMillis - known.receivedAtMillis
                                < (known.report.changes() < cached.latest.changes()
                                        ? maxAgeAfterChangeMillis
                                        : maxAgeMillis))
                        .isEmpty())
                .map(cached -> cached.latest.name())
                .toList();
    }

    /**
     * Returns the latest figures of a member, together with its stored lists. The ages of the moves in these lists are
     * corrected, because the lists can be older than the figures.
     */
    NodeReport withCachedLists(MemberTable.Row<NodeReport> row, long nowMillis) {
        CachedReport cached = reports.get(row.name());
        if (cached == null || cached.report.incarnation() != row.report().incarnation()) {
            return row.report();
        }
        long olderMillis = Math.max(0, nowMillis - cached.receivedAtMillis - row.ageMillis());
        return row.report().withLists(cached.report, olderMillis);
    }

    /**
     * Returns the time since a member sent its lists, milliseconds. Returns {@link #MISSING} if there are no lists, or
     * if the member has reported an important change since then.
     */
    long ageMillis(MemberTable.Row<NodeReport> row, long nowMillis) {
        CachedReport cached = reports.get(row.name());
        return cached == null
                        || cached.report.incarnation() != row.report().incarnation()
                        || cached.report.changes() < row.report().changes()
                ? MISSING
                : nowMillis - cached.receivedAtMillis;
    }

    void removeOld(long nowMillis) {
        reports.values().removeIf(cached -> nowMillis - cached.receivedAtMillis > MAX_AGE_MILLIS);
    }
}
