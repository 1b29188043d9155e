package org.fulcrum.runtime.node.operator;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.job.SwitchOffPlan;
import org.fulcrum.runtime.api.job.SwitchOffState;
import org.fulcrum.runtime.api.operator.Jobs;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.api.request.RequestSender;
import org.fulcrum.runtime.jobmanager.JobDrainPlan;
import org.fulcrum.runtime.jobmanager.JobDrainState;
import org.fulcrum.runtime.jobmanager.survey.JobJson;

/** Combines the answers of a node about its drain with the list of its unmanaged programs. Thread-safe. */
record SwitchOffQueries(RequestSender sender, String node) {
    CompletableFuture<SwitchOffPlan> plan(JobRequest.PlanJobDrain drain) {
        return sender.sendTo(node, drain)
                .thenApply(json -> JobJson.read(json, JobDrainPlan.class))
                .thenCombine(
                        unmanaged(),
                        (plan, unmanaged) -> new SwitchOffPlan(
                                plan.jobs().stream().map(SwitchOffQueries::step).toList(),
                                plan.needDetails(),
                                unmanaged));
    }

    CompletableFuture<SwitchOffState> state() {
        return sender.sendTo(node, new JobRequest.DrainState())
                .thenApply(json -> JobJson.read(json, JobDrainState.class))
                .thenCompose(state -> (state.ordered() && state.needs().isEmpty()
                                ? unmanaged()
                                : CompletableFuture.completedFuture(List.<String>of()))
                        .thenApply(unmanaged -> new SwitchOffState(
                                state.ordered(),
                                state.needDetails(),
                                Stream.concat(
                                                state.warnings().stream(),
                                                unmanaged.stream().map(line -> "not managed: " + line))
                                        .toList())));
    }

    private CompletableFuture<List<String>> unmanaged() {
        return sender.sendTo(node, new JobRequest.Unmanaged());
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
                step.reasons().stream().anyMatch(reason -> reason.code().equals(Jobs.STREAM_CODE)),
                step.reasons().stream()
                        .filter(Jobs::warnsOfDifference)
                        .map(Reason::text)
                        .toList(),
                step.lacksRoom());
    }
}
