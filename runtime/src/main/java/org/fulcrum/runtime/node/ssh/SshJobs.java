package org.fulcrum.runtime.node.ssh;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.Jobs;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.job.HomeJobs;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.runtime.api.job.SwitchOffPlan;
import org.fulcrum.runtime.api.job.SwitchOffState;

/** The queries and orders for jobs of a console that reaches a node through ssh. */
record SshJobs(SshConnection connection) implements Jobs {
    private static Map<String, Object> fields(JobKey job) {
        return new HashMap<>(Map.of("job", job.id(), "home", job.home(), "pid", job.pid()));
    }

    private static Map<String, Object> fields(JobKey job, String name, Object value) {
        Map<String, Object> fields = fields(job);
        fields.put(name, value);
        return fields;
    }

    @Override
    public CompletableFuture<HomeJobs> ofNode(String node) {
        return connection.call("jobs", Map.of("node", node), HomeJobs.class);
    }

    @Override
    public CompletableFuture<Verdict> explain(JobKey job, Destination to) {
        return connection.call("job-explain", fields(job, "to", to.word()), Verdict.class);
    }

    @Override
    public CompletableFuture<MoveResult> move(JobKey job, Destination to) {
        return connection.call("job-migrate", fields(job, "to", to.word()), MoveResult.class);
    }

    @Override
    public CompletableFuture<MoveResult> hibernate(JobKey job, boolean nohup) {
        return connection.call("job-hibernate", fields(job, "nohup", nohup), MoveResult.class);
    }

    @Override
    public CompletableFuture<MoveResult> resume(JobKey job, Destination to, boolean acceptsChangedFiles) {
        Map<String, Object> fields = fields(job, "to", to.word());
        fields.put("force", acceptsChangedFiles);
        return connection.call("job-resume", fields, MoveResult.class);
    }

    @Override
    public CompletableFuture<String> cancel(JobKey job) {
        return connection.call("job-cancel", fields(job), String.class);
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
    public CompletableFuture<Integer> signal(JobKey job, int signal) {
        return connection.call("job-kill", fields(job, "signal", signal), Integer.class);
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
