package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.lifecycle.ports.JobProcesses;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.slurm.PreemptModes;
import org.fulcrum.runtime.slurm.SlurmException;
import org.fulcrum.runtime.slurm.SlurmFaultPoint;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.fulcrum.runtime.slurm.allocation.SlurmAllocation;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The steps of a {@link Requeue} that ask Slurm for the new allocation. */
record AllocationSteps(RequeueState state) {
    private static final Logger LOG = LoggerFactory.getLogger(AllocationSteps.class);
    private static final int RELEASE_WITH_PREEMPTION_MARK = 2405;
    private static final long TIMEOUT_TOLERANCE_SECONDS = 10;

    void requeue(SlurmJob slurmJob) throws IOException {
        if (slurmJob.restarts() > state.record().restarts()) { // a next daemon must know this requeue as its own
            state.store(state.record().withTarget(state.record().target(), slurmJob.restarts()));
        }
        Ticket ticket = state.ticket();
        LOG.info(
                LogEvent.SLURM_HANDOVER,
                "requeuing job {} for an allocation on {}",
                state.job().label(),
                state.record().isPinned() ? state.record().target() : "any node");
        if (state.record().isPinned() || ticket.goesFirst()) {
            state.turn()
                    .keep(
                            slurmJob,
                            state.record().isPinned() && !state.isLocal()
                                    ? Set.of(state.record().target())
                                    : Set.of(),
                            Math.ceilDiv(ticket.leftSeconds(), 60));
        }
        if (ticket.keptSeconds() != 0) {
            keepRoom(slurmJob, ticket);
        }
        boolean holds = state.record().isPinned()
                || ticket.state() == Ticket.State.HELD
                || ticket.flags().contains(Ticket.Flag.TRUNCATES);
        if (isRequeuedAtItsEnd(slurmJob)) {
            if (holds) {
                state.context().slurm().hold(slurmJob);
            }
            state.context().allocationOf(state.job()).ifPresent(SlurmAllocation::end);
        } else {
            state.context().slurm().requeue(slurmJob, holds);
        }
        state.noteRequeue();
        state.forgetRelease();
        state.context().reached(SlurmFaultPoint.SLURM_REQUEUED);
    }

    /**
     * From 24.05 on, Slurm requeues a preempted job when its script ends, and only that clears the mark of the
     * preemption. After {@code scontrol requeue}, the job would run a second time when it has finished.
     */
    private boolean isRequeuedAtItsEnd(SlurmJob slurmJob) throws IOException {
        return slurmJob.isPreempted()
                && state.context()
                                .cluster()
                                .settings()
                                .get(Duration.ofMinutes(1))
                                .release()
                        >= RELEASE_WITH_PREEMPTION_MARK
                && PreemptModes.read(state.context().slurm()).requeues(slurmJob);
    }

    void revive(SlurmJob failed) throws IOException {
        // After a timeout, the target of the record is already this node again.
        String nodes = failed.nodeList().isEmpty() ? state.record().target() : failed.nodeList();
        String cause = "Slurm has ended the job on " + nodes + " as " + failed.describeEnd();
        LOG.warn(
                LogEvent.SLURM_FAILED,
                "requeuing job {} for this node: {}",
                state.job().label(),
                cause);
        state.setResult(RequeueState.rolledBack(cause));
        state.store(state.record().withTarget(state.context().self(), failed.restarts()));
        state.context().slurm().requeueEnded(failed);
        state.noteRequeue();
        state.restartWait();
        state.forgetRelease();
    }

    /** A job without its room still waits at the head of the queue. */
    private void keepRoom(SlurmJob slurmJob, Ticket ticket) throws IOException {
        try {
            state.context()
                    .tickets()
                    .rooms()
                    .create(slurmJob, ticket, state.context().clock().epochMillis());
        } catch (SlurmException failed) {
            if (failed.isTimeout()) {
                throw failed;
            }
            state.warnings()
                    .accept(Obstacle.SLURM.warning(
                            "other jobs may take its nodes while it is stored: " + failed.getMessage()));
        }
    }

    void release(SlurmJob slurmJob) throws IOException {
        try {
            state.reservation().bind(slurmJob, state.record());
        } catch (SlurmException failed) {
            // If the controller answers this question, it has refused the request.
            if (state.context()
                    .slurm()
                    .job(state.job().slurmId())
                    .filter(SlurmJob::isPending)
                    .isPresent()) {
                leaveTarget(
                        "Slurm has no room on " + state.record().target() + ": " + failed.getMessage(),
                        state.record().restarts());
            }
            throw failed;
        }
        if (state.isLocal()) {
            openLocalNode();
        }
        if (state.isLocal() || state.job().hasPeers()) {
            state.context().tickets().awaitNextSecond();
        }
        state.context().slurm().release(slurmJob);
        state.noteRelease();
        state.turn().release();
        state.context().reached(SlurmFaultPoint.SLURM_RELEASED);
    }

    void switchTarget(SlurmJob slurmJob) throws IOException {
        if (slurmJob.isPending()) {
            state.context().slurm().hold(slurmJob);
        }
        leaveTarget(
                "Slurm has not started the job on " + state.record().target() + " within 90 s: " + slurmJob.reason(),
                slurmJob.isPending() ? state.record().restarts() : slurmJob.restarts());
    }

    /** A job with processes alternates between this node and the first target. */
    private void leaveTarget(String cause, int restarts) throws IOException {
        if (state.fate() == JobProcesses.Fate.IS_STORED) {
            dropTarget(cause);
            return;
        }
        state.setResult(state.cancelledBy().isPresent() ? state.cancelled() : RequeueState.rolledBack(cause));
        state.store(state.record()
                .withTarget(
                        state.isLocal() && state.cancelledBy().isEmpty()
                                ? state.record().firstTarget()
                                : state.context().self(),
                        restarts));
        state.forgetRelease();
    }

    void dropTarget(String cause) throws IOException {
        state.warnings()
                .accept(Obstacle.SLURM.warning(cause + "; the job is stored, and resumes where Slurm starts it"));
        state.store(state.record().withTarget(Job.STORAGE, state.record().restarts()));
    }

    void queue(SlurmJob slurmJob) throws IOException {
        state.context().tickets().queue(slurmJob, state.ticket());
        state.turn().pass();
        state.context().reached(SlurmFaultPoint.SLURM_QUEUED);
        state.store(state.record().with(RequeueRecord.Stage.DONE));
    }

    /** Takes back the time that the job has got for its hibernation. Whole minutes restore its former limit exactly. */
    void timeOut(SlurmJob slurmJob) throws IOException {
        SlurmJob.Times times = slurmJob.times();
        long leftSeconds = times.endSeconds() - state.context().clock().epochMillis() / 1000;
        long minutes = times.limitMinutes() - Math.ceilDiv(leftSeconds, 60);
        if (leftSeconds > TIMEOUT_TOLERANCE_SECONDS) {
            state.context()
                    .slurm()
                    .update(
                            slurmJob,
                            minutes >= Math.max(1, times.minMinutes()) ? "TimeLimit=" + minutes : "EndTime=now+2");
        }
    }

    void openLocalNode() throws IOException {
        state.context().local().keepOpen(state.job().id(), true);
        Optional<SlurmNode> drained =
                state.context().slurm().node(state.context().self()).filter(SlurmNode::isDrained);
        if (drained.isPresent()) {
            state.store(state.record()
                    .withDrainReason(
                            drained.get().reason().isEmpty()
                                    ? "unknown"
                                    : drained.get().reason()));
            state.context().slurm().resume(state.context().self());
        }
    }
}
