package org.fulcrum.runtime.api.part;

import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.Jobs;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.job.JobKey;

/** Sends the orders of a console to single parts. */
public record ConsoleOrders(Jobs jobs) implements PartOrders {
    @Override
    public CompletableFuture<Verdict> explain(JobKey job, Destination to) {
        return jobs.explain(job, to);
    }

    @Override
    public CompletableFuture<MoveResult> hibernate(JobKey job, boolean nohup) {
        return jobs.hibernate(job, nohup);
    }

    @Override
    public CompletableFuture<MoveResult> resume(JobKey job, Destination to, boolean acceptsChangedFiles) {
        return jobs.resume(job, to, acceptsChangedFiles);
    }

    @Override
    public CompletableFuture<Integer> signal(JobKey job, int signal) {
        return jobs.signal(job, signal);
    }

    @Override
    public CompletableFuture<Boolean> hasEnded(JobKey job) {
        return jobs.ofNode(job.home())
                .thenApply(report -> report.jobs().stream()
                        .anyMatch(now ->
                                now.key().id().equals(job.id()) && now.end().isPresent()));
    }
}
