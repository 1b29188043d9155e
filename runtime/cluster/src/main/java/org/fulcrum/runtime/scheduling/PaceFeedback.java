package org.fulcrum.runtime.scheduling;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.balance.Pace;
import org.fulcrum.runtime.core.balance.ProcessView;
import org.fulcrum.runtime.core.gossip.MemberTable;

/** Checks whether moved processes run as fast as the reports of their new hosts promise. Not thread-safe. */
final class PaceFeedback {
    /** Time between the move of a process and the check of its speed, in milliseconds. */
    static final long CHECK_AFTER_MILLIS = 4_000;

    /** Max age of a host's report that is used for the check, in milliseconds. */
    private static final long MAX_REPORT_AGE_MILLIS = 2_500;

    /**
     * Min CPU demand of a process that is checked, in cores. A process with less demand does not show how fast its
     * processor is.
     */
    private static final double MIN_DEMAND = 0.5;

    private final String site;
    private final PeerEstimates estimates;
    private final LongSupplier clockMillis;
    private final Deque<PendingCheck> pending = new ArrayDeque<>();

    private record PendingCheck(String process, String node, long dueMillis) {}

    /**
     * Creates an object without pending checks.
     *
     * @param site site of this node
     * @param estimates receives the results of the checks
     */
    PaceFeedback(String site, PeerEstimates estimates, LongSupplier clockMillis) {
        this.site = site;
        this.estimates = estimates;
        this.clockMillis = clockMillis;
    }

    /** Schedules the check of a process that has moved to a node. */
    void schedule(String process, String node) {
        pending.add(new PendingCheck(process, node, clockMillis.getAsLong() + CHECK_AFTER_MILLIS));
    }

    /** Returns whether checks are pending. */
    boolean hasPending() {
        return !pending.isEmpty();
    }

    /** Carries out all checks that are due. A check is dropped if there is no recent report of the host. */
    void evaluate(List<MemberTable.Row<NodeReport>> members) {
        long now = clockMillis.getAsLong();
        while (!pending.isEmpty() && pending.getFirst().dueMillis() <= now) {
            PendingCheck check = pending.removeFirst();
            members.stream()
                    .filter(row -> row.name().equals(check.node()) && row.ageMillis() <= MAX_REPORT_AGE_MILLIS)
                    .findFirst()
                    .ifPresent(row -> evaluate(check, row.report()));
        }
    }

    private void evaluate(PendingCheck check, NodeReport host) {
        host.guests().stream()
                .filter(guest -> guest.key().toString().equals(check.process()) && guest.demand() >= MIN_DEMAND)
                .findFirst()
                .ifPresent(guest -> {
                    ProcessView process =
                            NodeViews.processView(guest.key(), site, 0, guest.residentBytes(), guest.demand(), false);
                    double observed = NodeViews.nodeView(host).speed() * guest.cpuPercent() / 100 / guest.demand();
                    estimates.addObservation(
                            check.node(), Pace.current(NodeViews.nodeView(host), process, 0), observed);
                });
    }
}
