package org.fulcrum.app;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.JobOrder;
import org.fulcrum.runtime.api.Jobs;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.job.HomeJobs;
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
    public <R> CompletableFuture<R> send(JobOrder<R> order) {
        return connections.ask(connection -> connection.jobs().send(order));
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
