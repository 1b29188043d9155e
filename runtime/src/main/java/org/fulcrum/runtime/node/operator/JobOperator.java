package org.fulcrum.runtime.node.operator;

import com.google.gson.JsonParser;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.Jobs;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.job.HomeJobs;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.job.SwitchOffPlan;
import org.fulcrum.runtime.api.job.SwitchOffState;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.cluster.request.NodeRequests;
import org.fulcrum.runtime.node.jobs.JobDrainPlan;
import org.fulcrum.runtime.node.jobs.JobDrainState;
import org.fulcrum.runtime.node.socket.ApiJson;
import org.fulcrum.runtime.security.Caller;

/** Sends the queries and orders of one user about jobs to the nodes. Thread-safe. */
record JobOperator(NodeRequests requests, Caller caller) implements Jobs {
    private <T> CompletableFuture<T> ask(String node, JobRequest request, Class<T> type) {
        return requests.askAboutJobs(node, request, caller)
                .thenApplyAsync(json -> ApiJson.read(JsonParser.parseString(json), type), Thread::startVirtualThread);
    }

    private <T> CompletableFuture<T> ask(String node, JobRequest.Kind kind, Class<T> type) {
        return ask(node, JobRequest.of(kind, "", 0), type);
    }

    private static JobRequest order(JobRequest.Kind kind, JobKey job, String text, int number) {
        return new JobRequest(kind, job.id(), job.pid(), text, number, false, false);
    }

    @Override
    public CompletableFuture<HomeJobs> ofNode(String node) {
        return ask(node, JobRequest.Kind.OVERVIEW, HomeJobs.class);
    }

    @Override
    public CompletableFuture<Verdict> explain(JobKey job, Destination to) {
        return ask(job.home(), order(JobRequest.Kind.EXPLAIN, job, to.word(), 0), Verdict.class);
    }

    @Override
    public CompletableFuture<MoveResult> move(JobKey job, Destination to) {
        return requests.moveJob(job.home(), order(JobRequest.Kind.MIGRATE, job, to.word(), 0), caller);
    }

    @Override
    public CompletableFuture<Integer> signal(JobKey job, int signal) {
        return ask(job.home(), order(JobRequest.Kind.KILL, job, "", signal), Integer.class);
    }

    @Override
    public CompletableFuture<SwitchOffPlan> planDrain(String node) {
        return ask(node, JobRequest.Kind.DRAIN_PLAN, JobDrainPlan.class)
                .thenCombine(
                        unmanaged(node),
                        (plan, unmanaged) -> new SwitchOffPlan(
                                plan.jobs().stream().map(JobOperator::step).toList(), plan.needDetails(), unmanaged));
    }

    private CompletableFuture<List<String>> unmanaged(String node) {
        return ask(node, JobRequest.Kind.UNMANAGED, String[].class).thenApply(List::of);
    }

    private static SwitchOffPlan.Step step(JobDrainPlan.Step step) {
        return new SwitchOffPlan.Step(
                step.id(),
                step.command(),
                Objects.requireNonNullElse(step.to(), ""),
                step.bytes(),
                step.estimatedTotalMillis(),
                step.reasons().stream()
                        .filter(reason -> reason.severity() == Reason.Severity.BLOCKER)
                        .map(Reason::text)
                        .toList(),
                step.reasons().stream().anyMatch(reason -> reason.code().equals(STREAM_CODE)),
                step.reasons().stream()
                        .filter(Jobs::warnsOfDifference)
                        .map(Reason::text)
                        .toList());
    }

    @Override
    public CompletableFuture<NodeAvailability> drain(String node, String reason, int deadlineSeconds) {
        return requests.drainJobs(
                node, new JobRequest(JobRequest.Kind.DRAIN, "", 0, reason, deadlineSeconds, false, false), caller);
    }

    @Override
    public CompletableFuture<SwitchOffState> drainState(String node) {
        return ask(node, JobRequest.Kind.DRAIN_STATE, JobDrainState.class)
                .thenCompose(state -> (state.ordered() && state.needs().isEmpty()
                                ? unmanaged(node)
                                : CompletableFuture.completedFuture(List.<String>of()))
                        .thenApply(unmanaged -> new SwitchOffState(
                                state.ordered(),
                                state.needDetails(),
                                Stream.concat(
                                                state.warnings().stream(),
                                                unmanaged.stream().map(line -> "not managed: " + line))
                                        .toList())));
    }

    @Override
    public CompletableFuture<String> free(String node, String subject) {
        return ask(node, new JobRequest(JobRequest.Kind.FREE, "", 0, subject, 0, false, false), String.class);
    }
}
