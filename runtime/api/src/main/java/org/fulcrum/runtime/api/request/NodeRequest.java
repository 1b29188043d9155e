package org.fulcrum.runtime.api.request;

import java.util.List;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.balancing.BalancingHistory;
import org.fulcrum.runtime.api.balancing.LoadOutlook;
import org.fulcrum.runtime.api.mpi.MpiJobId;
import org.fulcrum.runtime.api.mpi.MpiJobStatus;
import org.fulcrum.runtime.api.mpi.RankOwnership;
import org.fulcrum.runtime.api.mpi.RankSample;

/**
 * A request that one node checks, carries out and audits.
 *
 * @param <R> the type of the result
 */
public sealed interface NodeRequest<R> extends Request<R>
        permits JobRequest,
                PolicyRequest,
                ProcessRequest,
                NodeRequest.ChangeAvailability,
                NodeRequest.DismissLoss,
                NodeRequest.ExplainLoad,
                NodeRequest.ExplainMpiJobs,
                NodeRequest.ListPartners,
                NodeRequest.PlanDrain,
                NodeRequest.PlanForbid,
                NodeRequest.ReadBalancing,
                NodeRequest.ReportRanks,
                NodeRequest.ShowAccess,
                NodeRequest.ShowKeys {
    /** Cordons, drains or opens the node. */
    record ChangeAvailability(NodeAvailability.Order order, String reason) implements NodeRequest<NodeAvailability> {}

    /** Returns which processes would leave the node if it was drained. */
    record PlanDrain() implements NodeRequest<DrainPlan>, SlowRequest {}

    /** Returns the name and the role that the node gives the caller. */
    record ShowAccess() implements NodeRequest<Access> {}

    /** Returns the fingerprint of the keys that the node has loaded. */
    record ShowKeys() implements NodeRequest<String> {}

    /** Returns the programs that the node has ended when a name was forbidden, or would end if it was forbidden now. */
    record PlanForbid(String name) implements NodeRequest<List<ProcessKey>> {}

    /** Returns whose guests the node accepts. With {@code ofOtherSites}, it asks the nodes of other sites instead. */
    record ListPartners(boolean ofOtherSites) implements NodeRequest<List<NodePartners>> {}

    /** Gives measurements to the planner of an MPI job. */
    record ReportRanks(MpiJobId job, List<RankSample> samples) implements NodeRequest<RankOwnership> {}

    /**
     * Returns the MPI jobs that have one of these processes as a rank. The processes must run on the node.
     *
     * @param target the node for which each job predicts its speed with these ranks; may be empty
     */
    record ExplainMpiJobs(List<ProcessKey> processes, String target) implements NodeRequest<List<MpiJobStatus>> {}

    /** Returns what load balancing would do next on the node. */
    record ExplainLoad() implements NodeRequest<LoadOutlook> {}

    /** Returns the node's copy of the history of load balancing. */
    record ReadBalancing() implements NodeRequest<BalancingHistory> {}

    /** Removes the death of a node from all snapshots. Between members, the answer is the stored loss. */
    record DismissLoss(String node) implements NodeRequest<NodeLoss> {}
}
