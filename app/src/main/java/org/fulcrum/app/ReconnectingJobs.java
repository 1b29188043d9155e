package org.fulcrum.app;

import java.util.List;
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

/** Sends each query and order for jobs over the current connection. */
record ReconnectingJobs(ReconnectingConnection connections) implements Jobs {
    @Override
    public CompletableFuture<HomeJobs> ofNode(String node) {
        return connections.ask(connection -> connection.jobs().ofNode(node));
    }

    @Override
    public CompletableFuture<Verdict> explain(JobKey job, Destination to) {
        return connections.ask(connection -> connection.jobs().explain(job, to));
    }

    @Override
    public CompletableFuture<MoveResult> move(JobKey job, Destination to) {
        return connections.ask(connection -> connection.jobs().move(job, to));
    }

    @Override
    public CompletableFuture<MoveResult> hibernate(JobKey job, boolean nohup) {
        return connections.ask(connection -> connection.jobs().hibernate(job, nohup));
    }

    @Override
    public CompletableFuture<MoveResult> resume(JobKey job, Destination to, boolean acceptsChangedFiles) {
        return connections.ask(connection -> connection.jobs().resume(job, to, acceptsChangedFiles));
    }

    @Override
    public CompletableFuture<String> cancel(JobKey job) {
        return connections.ask(connection -> connection.jobs().cancel(job));
    }

    @Override
    public CompletableFuture<SlurmOverview> slurm(String asked, String node) {
        return connections.ask(connection -> connection.jobs().slurm(asked, node));
    }

    @Override
    public CompletableFuture<String> cancelResume(String node, String id) {
        return connections.ask(connection -> connection.jobs().cancelResume(node, id));
    }

    @Override
    public CompletableFuture<Integer> signal(JobKey job, int signal) {
        return connections.ask(connection -> connection.jobs().signal(job, signal));
    }

    @Override
    public CompletableFuture<SwitchOffPlan> planDrain(String node, boolean hibernates, List<String> rebootOrder) {
        return connections.ask(connection -> connection.jobs().planDrain(node, hibernates, rebootOrder));
    }

    @Override
    public CompletableFuture<NodeAvailability> drain(
            String node, String reason, int deadlineSeconds, boolean hibernates) {
        return connections.ask(connection -> connection.jobs().drain(node, reason, deadlineSeconds, hibernates));
    }

    @Override
    public CompletableFuture<SwitchOffState> drainState(String node) {
        return connections.ask(connection -> connection.jobs().drainState(node));
    }

    @Override
    public CompletableFuture<String> free(String node, String subject) {
        return connections.ask(connection -> connection.jobs().free(node, subject));
    }
}
