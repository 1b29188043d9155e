package org.fulcrum.runtime.scheduling;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.balance.DrainPlanner;
import org.fulcrum.runtime.core.balance.DrainSteps;
import org.fulcrum.runtime.core.balance.ProcessView;
import org.fulcrum.runtime.core.balance.Situation;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.move.Engine;
import org.fulcrum.runtime.move.process.ProcessStatus;

/**
 * Lists the programs on this node, and selects the targets to which they move when the node is drained. Thread-safe.
 */
record DrainTargets(BalanceInputs inputs, Engine engine) {
    /** Returns the programs that run on this node. */
    List<ProcessKey> programsHere() {
        return Stream.concat(
                        guests(),
                        engine.homeProcesses().stream()
                                .filter(home -> home.node().equals(inputs.self()) && home.residency() != Residency.LOST)
                                .map(ProcessStatus::key))
                .distinct()
                .toList();
    }

    /** Returns the programs that run on this node and have another home node. */
    Stream<ProcessKey> guests() {
        return engine.guests().stream().map(Engine.GuestProcess::key);
    }

    /**
     * Plans where programs would move now. Programs without a report are included with an assumed size.
     *
     * @param failedTargets nodes to which a program could not move, by the id of the program
     * @param usedTargets the targets of the moves that this drain has already started
     */
    DrainSteps select(
            List<ProcessKey> programs,
            int movesInProgress,
            Map<String, Set<String>> failedTargets,
            Set<String> usedTargets) {
        List<MemberTable.Row<NodeReport>> members = inputs.rows().get();
        NodeReport own = NodeViews.reportOf(inputs.self(), members)
                .orElseThrow(
                        () -> new IllegalStateException("node " + inputs.self() + " has no report of its own yet"));
        Map<String, ProcessView> reported = reported(own, members);
        List<ProcessView> processes = programs.stream()
                .map(key -> NodeViews.withoutStayReason(reported.getOrDefault(key.toString(), unreported(key))))
                .toList();
        List<MemberTable.Row<NodeReport>> attached = inputs.partnerSites().attached(members);
        return DrainPlanner.of(
                new Situation(
                        NodeViews.nodeView(own),
                        processes,
                        inputs.otherNodes(attached),
                        movesInProgress,
                        inputs.partnerSites().rules(attached),
                        0),
                inputs.parameters().get(),
                failedTargets,
                usedTargets);
    }

    /**
     * Returns the reported processes by id. The clock is always 0, because a drain ignores how long the processes have
     * been here.
     */
    private Map<String, ProcessView> reported(NodeReport own, List<MemberTable.Row<NodeReport>> members) {
        return new LocalProcesses(inputs.self(), inputs.site(), () -> 0)
                .list(own, members, inputs.estimates()).stream()
                        .collect(Collectors.toMap(ProcessView::id, p -> p, (first, second) -> first));
    }

    private ProcessView unreported(ProcessKey key) {
        return NodeViews.processView(key, inputs.site(), 0, 0, 1, false);
    }
}
