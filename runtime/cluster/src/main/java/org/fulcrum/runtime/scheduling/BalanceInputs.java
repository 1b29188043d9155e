package org.fulcrum.runtime.scheduling;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.balancing.NodeLoad;
import org.fulcrum.runtime.api.balancing.PromisedGain;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.balance.Decision;
import org.fulcrum.runtime.core.balance.KnownNode;
import org.fulcrum.runtime.core.balance.MoveLimits;
import org.fulcrum.runtime.core.balance.Parameters;
import org.fulcrum.runtime.core.gossip.MemberTable;

/**
 * The data with which a node decides about moves. Thread-safe.
 *
 * @param self name of the node
 * @param rows reports of all known members
 * @param parameters current settings of the balance
 * @param partnerSites relations to other sites
 * @param estimates what the node has learned about the other nodes
 */
public record BalanceInputs(
        String self,
        Supplier<List<MemberTable.Row<NodeReport>>> rows,
        Supplier<Parameters> parameters,
        PartnerSites partnerSites,
        PeerEstimates estimates) {
    /** Returns the site of the node. */
    public String site() {
        return partnerSites.site();
    }

    /** Returns the estimates for the given members except this node and observers, which run no processes. */
    List<KnownNode> otherNodes(List<MemberTable.Row<NodeReport>> members) {
        return estimates.known(self, members);
    }

    /** Returns the node's own report. Throws the error {@code starting} if the node has not measured itself yet. */
    NodeReport ownReport(List<MemberTable.Row<NodeReport>> members) throws OperatorException {
        return NodeViews.reportOf(self, members)
                .orElseThrow(() -> new OperatorException(
                        "starting", "node " + self + " is still starting; try again in a second"));
    }

    /**
     * Returns the timing of an automatic move. Rounds need a further stop of the process, which is a third of a small
     * move. So memory that fits into a quarter of the wanted pause travels in the pause.
     */
    MoveTiming timingFor(long bytes, String to) {
        MoveLimits limits = parameters.get().limits();
        return bytes / limits.limited(estimates.throughputTo(to)) <= limits.pauseMillis() / 4e3
                ? MoveTiming.AT_ONCE
                : MoveTiming.DEFAULT;
    }

    /** Returns the latest reported loads of some nodes. */
    List<NodeLoad> loadsOf(List<String> nodes) {
        List<MemberTable.Row<NodeReport>> members = rows.get();
        return nodes.stream()
                .flatMap(name -> NodeViews.reportOf(name, members).stream())
                .map(NodeViews::nodeView)
                .map(NodeViews::loadOf)
                .toList();
    }

    /** Returns the motive of a decision. {@code speed} is the measured speed of the process, or 0. */
    MoveOrder.Motive motiveOf(Decision decision, double demand, double speed) {
        MoveCause cause = Steering.causeOf(decision);
        PromisedGain promise = new PromisedGain(
                decision.paceThere() / decision.paceHere(),
                speed,
                loadsOf(List.of(decision.from(), decision.to())),
                decision.reasons().stream().skip(1).toList());
        return new MoveOrder.Motive(
                cause, decision.reason(), cause.isForSpeed() ? decision.paceThere() : 0, demand, Optional.of(promise));
    }
}
