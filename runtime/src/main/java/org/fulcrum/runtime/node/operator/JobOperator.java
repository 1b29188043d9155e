package org.fulcrum.runtime.node.operator;

import com.google.gson.JsonParser;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.Jobs;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.job.HomeJobs;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.job.SlurmOverview;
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

    private static JobRequest.Move order(JobKey job, Destination to) {
        return new JobRequest.Move(job.id(), job.pid(), to.word(), false, false);
    }

    @Override
    public CompletableFuture<HomeJobs> ofNode(String node) {
        return ask(node, new JobRequest.Overview(), HomeJobs.class);
    }

    @Override
    public CompletableFuture<Verdict> explain(JobKey job, Destination to) {
        return ask(job.home(), new JobRequest.Explain(order(job, to)), Verdict.class);
    }

    @Override
    public CompletableFuture<MoveResult> move(JobKey job, Destination to) {
        return requests.moveJob(job.home(), new JobRequest.Migrate(order(job, to), 0), caller);
    }

    @Override
    public CompletableFuture<MoveResult> hibernate(JobKey job, boolean nohup) {
        return requests.moveJob(job.home(), new JobRequest.Hibernate(job.id(), job.pid(), nohup), caller);
    }

    @Override
    public CompletableFuture<MoveResult> resume(JobKey job, Destination to, boolean acceptsChangedFiles) {
        return requests.moveJob(
                job.home(), new JobRequest.Resume(job.id(), to.word(), acceptsChangedFiles, false), caller);
    }

    @Override
    public CompletableFuture<String> cancel(JobKey job) {
        // While the processes themselves move, the engine cancels their move.
        return ask(job.home(), new JobRequest.CancelHandover(job.id(), job.pid()), String.class)
                .exceptionallyCompose(failed -> failed.getCause() instanceof OperatorException refused
                                && Set.of("not-moving", "other-release").contains(refused.code())
                        ? requests.cancelMove(job.home(), job.pid(), caller)
                        : CompletableFuture.failedFuture(failed));
    }

    @Override
    public CompletableFuture<SlurmOverview> slurm(String asked, String node) {
        return ask(asked, new JobRequest.SurveySlurm(node), SlurmOverview.class);
    }

    @Override
    public CompletableFuture<String> cancelResume(String node, String id) {
        return ask(node, new JobRequest.CancelResume(id), String.class);
    }

    @Override
    public CompletableFuture<Integer> signal(JobKey job, int signal) {
        return ask(
                job.home(),
                job.pid() == 0
                        ? new JobRequest.KillStored(job.id(), signal)
                        : new JobRequest.Kill(job.id(), job.pid(), signal),
                Integer.class);
    }

    @Override
    public CompletableFuture<SwitchOffPlan> planDrain(String node, boolean hibernates, List<String> rebootOrder) {
        return ask(
                        node,
                        new JobRequest.DrainPlan(new JobRequest.DrainOptions(0, false, hibernates), rebootOrder),
                        JobDrainPlan.class)
                .thenCombine(
                        unmanaged(node),
                        (plan, unmanaged) -> new SwitchOffPlan(
                                plan.jobs().stream().map(JobOperator::step).toList(), plan.needDetails(), unmanaged));
    }

    private CompletableFuture<List<String>> unmanaged(String node) {
        return ask(node, new JobRequest.Unmanaged(), String[].class).thenApply(List::of);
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
                        .toList(),
                step.lacksRoom());
    }

    @Override
    public CompletableFuture<NodeAvailability> drain(
            String node, String reason, int deadlineSeconds, boolean hibernates) {
        return requests.drainJobs(
                node,
                new JobRequest.Drain(new JobRequest.DrainOptions(deadlineSeconds, false, hibernates), reason),
                caller);
    }

    @Override
    public CompletableFuture<SwitchOffState> drainState(String node) {
        return ask(node, new JobRequest.DrainState(), JobDrainState.class)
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
        return ask(node, new JobRequest.Free(subject), String.class);
    }
}
