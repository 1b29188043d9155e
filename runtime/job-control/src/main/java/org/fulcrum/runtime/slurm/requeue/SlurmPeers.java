package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.lifecycle.ports.SiteNodes;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;

/** Sends requests about a Slurm job to its nodes. Thread-safe. */
record SlurmPeers(SiteNodes site, Caller runtime) {
    /** Lets some nodes ask Slurm about a job now. The nodes have their names in Slurm. Does not wait. */
    void reportChange(List<String> nodes, String slurmId) {
        site.storingNodes().stream()
                .filter(name -> nodes.contains(SlurmController.slurmName(name)))
                .forEach(name -> site.hint(name, new JobRequest.Preempt(slurmId)));
    }

    /** Lets the further parts of a job resume, because its ticket has been closed. */
    void wakeFurtherParts(SlurmJob job) {
        if (job.demands().nodeCount() > 1) {
            reportChange(job.nodes().stream().skip(1).toList(), job.id());
        }
    }

    /** Returns the nodes of an allocation by their names in Fulcrum. Throws if one of them is not present. */
    List<String> nodesOf(SlurmJob job) throws IOException {
        Map<String, String> present = site.storingNodes().stream()
                .collect(Collectors.toMap(SlurmController::slurmName, name -> name, (first, _) -> first));
        List<String> nodes = new ArrayList<>();
        for (String name : job.nodes()) {
            nodes.add(Optional.ofNullable(present.get(name))
                    .orElseThrow(() -> new IOException("Fulcrum does not answer on " + name)));
        }
        if (nodes.isEmpty()) {
            throw new IOException("the job has no allocation");
        }
        return nodes;
    }

    /** Like {@link #nodesOf}, but empty if a node is not present. */
    List<String> presentNodesOf(SlurmJob job) {
        try {
            return nodesOf(job);
        } catch (IOException absent) {
            return List.of();
        }
    }

    /** Sends an order to the home of a job's first part, and waits for its result. */
    MoveResult askLeader(JobRequest.HandOver order) throws OperatorException {
        String leader = site.settledHome(order.job())
                .orElseThrow(() -> new OperatorException(
                        "not-now", "the first part of job " + order.job() + " does not run now; try again"));
        return Answers.await(site.order(leader, order, runtime));
    }

    /** Sends an order to some nodes at the same time, and waits for all results. */
    MoveResult askAll(List<String> nodes, JobRequest.StoreParts order) throws OperatorException {
        return Answers.await(MoveResult.together(
                nodes.stream().map(node -> site.order(node, order, runtime)).toList()));
    }
}
