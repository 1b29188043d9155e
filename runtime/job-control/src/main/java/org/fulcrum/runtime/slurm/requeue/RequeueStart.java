package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.lifecycle.ports.JobProcesses;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.slurm.SlurmException;
import org.fulcrum.runtime.slurm.SlurmFaultPoint;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.allocation.SlurmAllocation;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;
import org.fulcrum.runtime.slurm.requeue.ticket.TicketSettings;
import org.fulcrum.runtime.slurm.timeout.TimeoutSchedule;

/** The first steps of a {@link Requeue}, while the job still has its allocation. */
record RequeueStart(RequeueState state, AllocationSteps allocation) {
    /**
     * Slurm's limit must not end a job while it is being stored. So a job with less time left gets this time, and
     * {@link TimeRenewals} adds more.
     */
    static final long STORING_SECONDS = 600;

    private static final String EXTENSION = "EndTime=now+" + STORING_SECONDS;

    /**
     * Reserves room, and takes the processes out of Slurm's reach. Then stores or requeues the job.
     *
     * @param afterReservation frees the room that a placeholder holds
     */
    void begin(SlurmJob slurmJob, SlurmAllocation proxy, Runnable afterReservation) {
        try {
            state.store(state.record());
            if (state.record().isPinned() && !reserveFirstTarget(slurmJob, afterReservation)) {
                return;
            }
            if (state.record().isPinned()) {
                state.turn()
                        .secure(
                                slurmJob,
                                Set.of(state.record().target()),
                                Math.ceilDiv(state.ticket().leftSeconds(), 60));
            }
            state.context().reached(SlurmFaultPoint.SLURM_RESERVED);
            exemptFromMaxTime(slurmJob);
            if (state.record().timesOut()) {
                if (!awaitLimit(slurmJob)) {
                    state.setResult(new MoveResult.Ended());
                    return;
                }
            } else {
                writeTicket(slurmJob);
            }
            proxy.detach(state.job());
            state.context().reached(SlurmFaultPoint.SLURM_DETACHED);
            if (proxy.hasRunningStep(state.job())) {
                throw new IOException("the script has just started srun");
            }
            if (state.cancelledBy().isPresent()) {
                state.setResult(state.cancelled());
            } else if (state.ticket().state() == Ticket.State.MOVING) {
                state.store(state.record().with(RequeueRecord.Stage.REQUEUING));
                state.restartWait();
                allocation.requeue(slurmJob);
            } else {
                storeAllParts(slurmJob);
            }
        } catch (OperatorException inDoubt) {
            state.end().completeExceptionally(inDoubt);
        } catch (IOException | RuntimeException | Error e) {
            state.setResult(RequeueState.rolledBack(
                    "the handover to " + state.record().target() + " has failed: " + Failures.describe(e)));
            if (e instanceof SlurmException failed && failed.isRefusal()) {
                state.noteRefusedRequeue();
            }
        }
    }

    /**
     * The first part is the last one, so that its fate is the job's. If it stays, the holders resume the others. A part
     * with file locks hibernates only while the first part is frozen.
     */
    private void storeAllParts(SlurmJob slurmJob) throws IOException, OperatorException {
        if (!state.job().hasPeers()) {
            state.setResult(state.moveTo(Job.STORAGE));
            return;
        }
        MoveResult others = storeFurtherParts(slurmJob);
        if (others.succeeded()) {
            state.setResult(state.moveTo(Job.STORAGE).plus(others.withWarnings(List.of())));
        } else if (others instanceof MoveResult.Refused(List<Reason> reasons)
                && reasons.stream().allMatch(Obstacle.LOCK::causes)) {
            state.setResult(state.moveTo(Job.STORAGE, () -> {
                MoveResult again = storeFurtherParts(slurmJob);
                if (!again.succeeded()) {
                    throw new IOException(again.describe());
                }
            }));
        } else {
            state.setResult(others);
        }
    }

    private MoveResult storeFurtherParts(SlurmJob slurmJob) throws IOException {
        try {
            MoveResult result = state.context()
                    .peers()
                    .askAll(
                            state.context().peers().nodesOf(slurmJob),
                            new JobRequest.StoreParts(
                                    state.job().slurmId(),
                                    state.options().cause(),
                                    state.options().resetsConnections()));
            // A node also reports success if its part has just died.
            if (result.succeeded() && !state.context().images().hasAllFurtherParts(state.job())) {
                throw new IOException("a part of the job is neither running nor stored");
            }
            result.warnings().forEach(state.warnings());
            return result;
        } catch (OperatorException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private boolean reserveFirstTarget(SlurmJob slurmJob, Runnable afterReservation) throws IOException {
        try {
            state.reservation().create(state.record(), slurmJob);
            return true;
        } catch (SlurmException failed) {
            state.setResult(new MoveResult.Refused(List.of(Obstacle.SLURM.blocker(
                    "Slurm cannot reserve room on " + state.record().target()
                            + " for the job's remaining time; a job has just started there, or another reservation is in the way: "
                            + failed.getMessage()))));
            return false;
        } finally {
            afterReservation.run();
        }
    }

    /**
     * Slurm starts a job above its partition's limit only if an administrator has changed the job's limit. In the job's
     * first minute, the handover would not change it.
     */
    private void exemptFromMaxTime(SlurmJob slurmJob) throws IOException {
        long minutes = slurmJob.times().limitMinutes();
        if (!slurmJob.isPreempted()
                && Math.ceilDiv(state.ticket().resumed().leftSeconds(), 60) == minutes
                && state.context().cluster().partitions().get(ClusterFacts.SHARED_AGE).stream()
                        .anyMatch(partition -> partition.isTooShortFor(slurmJob))) {
            state.context().slurm().update(slurmJob, "TimeLimit=" + (minutes + 1));
            state.context().slurm().update(slurmJob, "TimeLimit=" + minutes);
        }
    }

    /** If the node dies after this, Slurm requeues the job, and the next proxy finds the ticket. */
    private void writeTicket(SlurmJob slurmJob) throws IOException {
        Ticket ticket = state.ticket();
        long left = Ticket.secondsUntil(
                slurmJob.times().endSeconds() * 1000, state.context().clock().epochMillis());
        boolean needsTime =
                ticket.state() != Ticket.State.MOVING && left != 0 && left < STORING_SECONDS && !slurmJob.isPreempted();
        writeTicket(needsTime ? List.of("Requeue=1", EXTENSION) : List.of("Requeue=1"));
    }

    /** Lets the job compute until its time is over. Returns false if it has ended meanwhile. */
    private boolean awaitLimit(SlurmJob slurmJob) throws IOException {
        SlurmContext context = state.context();
        TimeoutSchedule schedule = new TimedOutJobs(context)
                .scheduleOf(state.job(), slurmJob)
                .filter(found ->
                        found.storeSeconds() - context.clock().epochMillis() / 1000 <= 2 * TimeoutSchedule.LEAD_SECONDS)
                .orElseThrow(() -> new IOException("the job has just got more time"));
        writeTicket(schedule.needsExtension() ? List.of(EXTENSION) : List.of());
        context.clock()
                .sleep(Duration.ofMillis(Math.max(
                        0, schedule.storeSeconds() * 1000 - context.clock().epochMillis())));
        return state.fate() == JobProcesses.Fate.RUNS_HERE;
    }

    private void writeTicket(List<String> settings) throws IOException {
        boolean isWritten = state.context()
                .slurm()
                .change(
                        state.job().slurmId(),
                        now -> now.isRunning()
                                ? Stream.concat(
                                                Stream.of(TicketSettings.comment(now, state.ticket())),
                                                settings.stream())
                                        .toList()
                                : List.of());
        if (!isWritten) {
            throw new IOException("the job no longer runs");
        }
    }
}
