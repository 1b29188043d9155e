package org.fulcrum.runtime.scheduling;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.balance.Allocation;
import org.fulcrum.runtime.core.balance.KnownNode;
import org.fulcrum.runtime.core.balance.NodeView;
import org.fulcrum.runtime.core.balance.Parameters;
import org.fulcrum.runtime.core.balance.ProcessClass;
import org.fulcrum.runtime.core.balance.ProcessView;
import org.fulcrum.runtime.core.balance.SiteRules;
import org.fulcrum.runtime.core.gossip.MemberTable;

/**
 * Selects the best nodes for the processes of a new job, for example an MPI job (paper §3.1). Only nodes of the local
 * site are selected, and this node can be one of them. The selected nodes count as loaded until their own reports can
 * include the job. So two jobs that start together get different nodes. Thread-safe.
 */
public final class JobHosts {
    /** Assumed CPU demand of each process of a job, in cores. */
    private static final double ASSUMED_DEMAND = 1;

    private final BalanceInputs inputs;
    private final AtomicLong requestCount = new AtomicLong();

    /** Creates the selection for a node. */
    public JobHosts(BalanceInputs inputs) {
        this.inputs = inputs;
    }

    /**
     * Selects the nodes for a job.
     *
     * @param processes number of processes of the job; 0 for one process per idle processor
     * @param isAllowed tests the names of the other nodes
     * @return number of processes per node, the best node first
     * @throws OperatorException {@code no-node} if no node accepts processes
     */
    public Map<String, Integer> select(int processes, Predicate<String> isAllowed) throws OperatorException {
        return selectAmong(processes, isAllowed, true);
    }

    /**
     * Selects the home node for a job with one process.
     *
     * @param excluded other nodes that have refused the job
     */
    public String selectHome(Set<String> excluded) throws OperatorException {
        return select(1, node -> !excluded.contains(node)).keySet().iterator().next();
    }

    /** Selects different nodes for the parts of a job, the best node first. */
    public List<String> selectNodes(int count) throws OperatorException {
        List<String> chosen = List.copyOf(selectAmong(count, _ -> true, false).keySet());
        if (chosen.size() < count) {
            throw new OperatorException(
                    "no-node",
                    "only " + chosen.size() + " of the " + count
                            + " wanted nodes accept jobs now; see `fulcrum nodes`");
        }
        return chosen;
    }

    /** Synchronized, so that each selection counts as load for the next one. */
    private synchronized Map<String, Integer> selectAmong(
            int processes, Predicate<String> isAllowed, boolean sharesNodes) throws OperatorException {
        if (processes < 0 || processes > Allocation.MAX_PROCESSES) {
            throw new OperatorException(
                    "bad-request",
                    "a job can have at most " + Allocation.MAX_PROCESSES + " processes, not " + processes);
        }
        List<MemberTable.Row<NodeReport>> members = inputs.rows().get().stream()
                .filter(row -> row.report().site().equals(inputs.site())
                        && (row.name().equals(inputs.self()) || isAllowed.test(row.name())))
                .toList();
        NodeReport own = inputs.ownReport(members);
        NodeView here = inputs.estimates().withExpectedProcesses(NodeViews.nodeView(own));
        List<KnownNode> others = inputs.otherNodes(members);
        SiteRules rules = inputs.partnerSites().rules(members);
        Parameters parameters = inputs.parameters().get();
        Map<String, Integer> chosen = sharesNodes
                ? Allocation.of(here, combinedProcess(1), others, rules, parameters, processes)
                : Allocation.onDifferentNodes(here, combinedProcess(1), others, rules, parameters, processes);
        if (chosen.isEmpty()) {
            throw new OperatorException("no-node", "no node of this site accepts processes now");
        }
        chosen.forEach((node, number) -> inputs.estimates().sent(node, combinedProcess(number)));
        return chosen;
    }

    /** Returns several processes of a job as one combined process with a unique name. */
    private ProcessView combinedProcess(int number) {
        return new ProcessView(
                "job " + requestCount.incrementAndGet() + " of " + inputs.self(),
                inputs.self(),
                inputs.site(),
                "",
                ProcessClass.NORMAL,
                number * ASSUMED_DEMAND,
                number * NodeViews.UNMEASURED_BYTES,
                0,
                0,
                0,
                "",
                false);
    }
}
