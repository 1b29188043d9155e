package org.fulcrum.runtime.node.operator;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.reboot.RebootProgress;
import org.fulcrum.runtime.api.reboot.Reboots;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.jobmanager.survey.JobJson;
import org.fulcrum.runtime.reboot.NodeReboots;

/**
 * Sends the queries and orders of one user about rolling reboots. Thread-safe.
 *
 * @param node sends a request to some node of the site, and returns the JSON of its answer
 */
record RebootOperator(Function<JobRequest, CompletableFuture<String>> node) implements Reboots {
    private <T> CompletableFuture<T> ask(JobRequest.Reboot.Step step, String json, Class<T> type) {
        return node.apply(new JobRequest.Reboot(step, json))
                .thenApplyAsync(answer -> JobJson.GSON.fromJson(answer, type), Thread::startVirtualThread);
    }

    private CompletableFuture<RebootProgress> progressAfter(JobRequest.Reboot.Step step, String json) {
        return ask(step, json, NodeReboots.Status.class).thenApply(NodeReboots.Status::toProgress);
    }

    @Override
    public CompletableFuture<RebootProgress> latest() {
        return progressAfter(JobRequest.Reboot.Step.STATUS, "");
    }

    @Override
    public CompletableFuture<List<String>> problems(RebootOrder order) {
        return ask(JobRequest.Reboot.Step.PREVIEW, JobJson.GSON.toJson(order), String[].class)
                .thenApply(List::of);
    }

    @Override
    public CompletableFuture<RebootProgress> order(RebootOrder order) {
        return progressAfter(JobRequest.Reboot.Step.ORDER, JobJson.GSON.toJson(order));
    }

    @Override
    public CompletableFuture<RebootProgress> cancel() {
        return progressAfter(JobRequest.Reboot.Step.CANCEL, "");
    }
}
