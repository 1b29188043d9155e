package org.fulcrum.runtime.slurm.requeue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.lifecycle.JobOperation;
import org.fulcrum.runtime.lifecycle.JobStatus;
import org.fulcrum.runtime.lifecycle.OpenOperation;

/** Begins and wakes the {@link Arrival}s of this node, and stores its further parts again. Thread-safe. */
record Arrivals(SlurmContext context) {
    /** Begins to resume a job, unless that is under way. Does not wait. */
    void note(String jobId, String slurmId) {
        context.controller().submit(jobId, JobOperation.ARRIVAL, new Arrival(context, jobId, slurmId));
    }

    /**
     * Like {@link #note}, if the checkpoint directory has the part for this Slurm job. A part that is getting its guard
     * resumes without its holder.
     */
    void noteIfStored(String partId, String slurmId) throws OperatorException {
        JobStatus status = context.controller().status(partId);
        if (!status.has(JobOperation.ARRIVAL) && !status.has(JobOperation.FIRST_GUARD) && isStored(partId, slurmId)) {
            note(partId, slurmId);
        }
    }

    private boolean isStored(String partId, String slurmId) throws OperatorException {
        return context.images().imageOf(partId).flatMap(StoreEntry::label).stream()
                .anyMatch(label -> label.job().slurmId().equals(slurmId));
    }

    /** Lets the parts of a Slurm job ask Slurm now. */
    void wake(String slurmId) {
        statusesOf(slurmId).forEach(status -> context.controller().wake(status.id(), JobOperation.ARRIVAL));
    }

    private Stream<JobStatus> statusesOf(String slurmId) {
        return context.controller().snapshot().stream()
                .filter(status -> Arrival.in(status)
                        .filter(arrival -> arrival.slurmId().equals(slurmId))
                        .isPresent());
    }

    /** Returns the ids in Slurm of the jobs that are being resumed or wait for their turn, by their ids in Fulcrum. */
    Map<String, String> loading() {
        Map<String, String> slurmIds = new HashMap<>();
        for (JobStatus status : context.controller().snapshot()) {
            Arrival.in(status)
                    .filter(arrival -> arrival.isLimited()
                            && status.running().isEmpty()
                            && status.open(JobOperation.ARRIVAL)
                                    .orElseThrow()
                                    .isActive(context.clock().millis()))
                    .ifPresent(arrival -> slurmIds.put(status.id(), arrival.slurmId()));
        }
        return slurmIds;
    }

    /** Stores the further parts of a job that run on this node. The job's ticket must be open. */
    MoveResult storeParts(JobRequest.StoreParts request) throws OperatorException {
        // A load that has begun may not have seen the open ticket. Any later one does.
        statusesOf(request.slurmId())
                .filter(status -> Arrival.in(status).orElseThrow().isLimited())
                .flatMap(status -> status.open(JobOperation.ARRIVAL).flatMap(OpenOperation::stepEnd).stream())
                .forEach(CompletableFuture::join);
        if (mayResumeFurtherPart(request.slurmId())) {
            // The requeue would kill this part if its resume succeeds later.
            return new MoveResult.Refused(
                    List.of(Reason.blocker("not-now", "the last move of a part has not ended on " + context.self())));
        }
        Set<Reason> warnings = new CopyOnWriteArraySet<>();
        MoveResult result = new MoveResult.Moved(new MoveCost(context.self(), Job.STORAGE, 0, 0, 0));
        for (Job part : context.jobs().running()) {
            if (part.slurmId().equals(request.slurmId()) && part.position() != 0) {
                result = result.plus(context.ports()
                        .engine()
                        .move(
                                part,
                                Job.STORAGE,
                                new JobMoves.Options(false, false, MoveTiming.DEFAULT, request.cause())
                                        .withResets(request.resetsConnections()),
                                warnings::add));
            }
        }
        return result.withWarnings(List.copyOf(warnings));
    }

    /** A part that is getting its guard is stored for a moment, and then resumes whatever the ticket says. */
    private boolean mayResumeFurtherPart(String slurmId) throws OperatorException {
        for (JobStatus status : context.controller().snapshot()) {
            if (!status.id().equals(Job.wholeId(status.id()))
                    && (status.copy()
                                    .filter(copy -> copy.slurmId().equals(slurmId))
                                    .isPresent()
                            || status.has(JobOperation.FIRST_GUARD) && isStored(status.id(), slurmId))) {
                return true;
            }
        }
        return false;
    }
}
