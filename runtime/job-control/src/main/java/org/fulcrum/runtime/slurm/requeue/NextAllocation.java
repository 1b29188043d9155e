package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmNode;

/**
 * Where a job continues after its handover.
 *
 * @param target the nodes, separated by commas, or {@link Job#STORAGE}
 * @param keepsRoom whether the stored job waits for its present nodes
 */
record NextAllocation(String target, boolean keepsRoom) {
    /** A drain moves a multi-node job off all its closed nodes at once, so that the job pauses only once. */
    static NextAllocation choose(
            SlurmContext context, RequeueCheck check, String leavingNode, JobRequest.HandOver request)
            throws OperatorException, IOException {
        boolean isDrain = request.cause() == MoveCause.DRAIN;
        if (request.to() instanceof Destination.Storage) {
            return new NextAllocation(
                    Job.STORAGE,
                    isDrain
                            && request.keepSeconds() > 0
                            && willAllNodesReturn(context, check)
                            && !mustTakeFirstRoom(context, check));
        }
        if (!check.job().hasPeers()) {
            return new NextAllocation(request.to().word(), false);
        }
        Map<String, String> replacements = new HashMap<>(Map.of(
                SlurmController.slurmName(leavingNode),
                SlurmController.slurmName(request.to().word())));
        if (isDrain && !replaceClosedNodes(context, check, replacements) && request.keepSeconds() > 0) {
            throw check.noRoom("enough other nodes");
        }
        return new NextAllocation(
                check.slurmJob().nodes().stream()
                        .map(name -> replacements.getOrDefault(name, name))
                        .collect(Collectors.joining(",")),
                false);
    }

    /** No reservation keeps a turn. A job with one node keeps its turn by taking any room before its rivals do. */
    private static boolean mustTakeFirstRoom(SlurmContext context, RequeueCheck check) throws IOException {
        return !check.job().hasPeers() && Turn.isContested(context.slurm(), check.slurmJob());
    }

    /** A node that an administrator has drained in Slurm stays drained after its reboot. */
    private static boolean willAllNodesReturn(SlurmContext context, RequeueCheck check) throws IOException {
        return context.cluster().nodes().get(ClusterFacts.SHARED_AGE).stream()
                .filter(node -> check.slurmJob().isOn(node.name()))
                .noneMatch(SlurmNode::staysClosed);
    }

    /** Adds a replacement for each further closed node of the job. Returns false if too few nodes have room. */
    private static boolean replaceClosedNodes(
            SlurmContext context, RequeueCheck check, Map<String, String> replacements) throws IOException {
        List<String> closed = context.cluster().nodes().get(Duration.ZERO).stream()
                .filter(node -> node.isClosed() && check.slurmJob().isOn(node.name()))
                .map(SlurmNode::name)
                .filter(name -> !replacements.containsKey(name))
                .toList();
        Set<String> roomy = closed.isEmpty()
                ? Set.of()
                : check.nodesWithRoom(
                        context,
                        new NextStartCheck(context, check, ClusterFacts.SHARED_AGE)
                                .forecast(Optional.empty(), MoveCause.DRAIN, Duration.ZERO),
                        true);
        List<String> spare = context.ports().site().openNodes().stream()
                .map(node -> SlurmController.slurmName(node.name()))
                .filter(name -> roomy.contains(name) && !replacements.containsValue(name))
                .sorted()
                .toList();
        if (spare.size() < closed.size()) {
            return false;
        }
        for (int i = 0; i < closed.size(); i++) {
            replacements.put(closed.get(i), spare.get(i));
        }
        return true;
    }
}
