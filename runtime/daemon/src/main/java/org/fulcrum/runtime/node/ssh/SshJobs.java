package org.fulcrum.runtime.node.ssh;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.JobOrder;
import org.fulcrum.runtime.api.Jobs;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.job.HomeJobs;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.runtime.api.job.SwitchOffPlan;
import org.fulcrum.runtime.api.job.SwitchOffState;
import org.fulcrum.runtime.wire.JobOrderCodec;

/** The queries and orders for jobs of a console that reaches a node through ssh. */
record SshJobs(SshConnection connection) implements Jobs {

    @Override
    public CompletableFuture<HomeJobs> ofNode(String node) {
        return connection.call("jobs", Map.of("node", node), HomeJobs.class);
    }

    @Override
    public <R> CompletableFuture<R> send(JobOrder<R> order) {
        return connection
                .call("job-order", Map.of("order", JobOrderCodec.encode(order)), order.resultType());
    }



    @Override
    public CompletableFuture<SlurmOverview> slurm(String asked, String node) {
        return connection.call(
                "slurm",
                node.isEmpty() ? Map.of("node", asked) : Map.of("node", asked, "of", node),
                SlurmOverview.class);
    }

    @Override
    public CompletableFuture<String> cancelResume(String node, String id) {
        return connection.call("job-cancel-resume", Map.of("node", node, "job", id), String.class);
    }

    @Override
    public CompletableFuture<SwitchOffPlan> planDrain(String node, boolean hibernates, List<String> rebootOrder) {
        return connection.call(
                "job-drain-plan",
                Map.of("node", node, "hibernate", hibernates, "rebootOrder", rebootOrder),
                SwitchOffPlan.class);
    }

    @Override
    public CompletableFuture<NodeAvailability> drain(
            String node, String reason, int deadlineSeconds, boolean hibernates) {
        return connection.call(
                "job-drain",
                Map.of("node", node, "reason", reason, "deadlineSeconds", deadlineSeconds, "hibernate", hibernates),
                NodeAvailability.class);
    }

    @Override
    public CompletableFuture<SwitchOffState> drainState(String node) {
        return connection.call("job-drain-state", Map.of("node", node), SwitchOffState.class);
    }

    @Override
    public CompletableFuture<String> free(String node, String subject) {
        return connection.call("job-free", Map.of("node", node, "job", subject), String.class);
    }
}
