package org.fulcrum.runtime.node.operator;

import com.google.gson.JsonParser;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.JobOrder;
import org.fulcrum.runtime.api.Jobs;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.job.HomeJobs;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.runtime.api.job.SwitchOffPlan;
import org.fulcrum.runtime.api.job.SwitchOffState;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.jobmanager.JobDrainPlan;
import org.fulcrum.runtime.jobmanager.JobDrainState;
import org.fulcrum.runtime.jobmanager.order.OrderLeader;
import org.fulcrum.runtime.jobmanager.order.SiteJobAccess;
import org.fulcrum.runtime.member.socket.ApiJson;

/** Sends the queries and orders of one user about jobs to the nodes. Thread-safe. */
record JobOperator(SiteJobAccess site) implements Jobs {
    private <T> CompletableFuture<T> ask(String node, JobRequest request, Class<T> type) {
        return site.requests()
                .askAboutJobs(node, request, site.caller())
                .thenApplyAsync(json -> ApiJson.read(JsonParser.parseString(json), type), Thread::startVirtualThread);
    }

    @Override
    public CompletableFuture<HomeJobs> ofNode(String node) {
        return ask(node, new JobRequest.Overview(), HomeJobs.class);
    }

    @Override
    public <R> CompletableFuture<R> send(JobOrder<R> order) {
        String leader = order.job().home();
        JobRequest request = new JobRequest.Lead(order);
        return order instanceof JobOrder.Transfer
                ? site.order(leader, request).thenApply(order.resultType()::cast)
                : ask(leader, request, order.resultType());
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
        return site.requests()
                .drainJobs(
                        node,
                        new JobRequest.Drain(new JobRequest.DrainOptions(deadlineSeconds, false, hibernates), reason),
                        site.caller());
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
