package org.fulcrum.runtime.slurm.requeue;

import java.util.Set;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;

/**
 * The stored state of a {@link Requeue}. Everything else is read from Slurm and from the control groups. Release 0.2
 * has written the fields up to {@code drainReason}.
 *
 * @param target the node on which the job must get its next allocation, or a list of nodes; {@link Job#STORAGE} for any
 *     node
 * @param cores the cores to reserve on the first target; 0 for the whole node
 * @param restarts Slurm's count of requeues during the allocation that must end
 * @param endMillis the end of the job's time, in milliseconds since 1970; 0 if it has no limit
 * @param drainReason the reason of a drain in Slurm that was lifted for the job, or empty
 * @param ticketText the {@link Ticket} at the start of the handover
 * @param hasPlaceholder whether a placeholder has found the room. The reservation then has the whole node, with its
 *     jobs
 * @param pausedMillis since when the job has been frozen or stored; 0 while it computes
 */
public record RequeueRecord(
        Job job,
        Stage stage,
        String firstTarget,
        String target,
        int cores,
        int restarts,
        long endMillis,
        boolean wasRequeueable,
        String drainReason,
        String ticketText,
        String partition,
        boolean hasPlaceholder,
        long pausedMillis) {
    /** The stages, in their order. */
    public enum Stage {
        /** The first allocation is untouched. A failure returns the processes to it. */
        PREPARING,
        /** Slurm may have requeued the job. The job needs a new allocation. */
        REQUEUING,
        /** The job has an allocation, waits in the queue as a stored job, or has ended. Only the cleanup is left. */
        DONE
    }

    RequeueRecord with(Stage next) {
        return new RequeueRecord(
                job,
                next,
                firstTarget,
                target,
                cores,
                restarts,
                endMillis,
                wasRequeueable,
                drainReason,
                ticketText,
                partition,
                hasPlaceholder,
                pausedMillis);
    }

    RequeueRecord withTarget(String node, int restartsSoFar) {
        return new RequeueRecord(
                job,
                stage,
                firstTarget,
                node,
                cores,
                restartsSoFar,
                endMillis,
                wasRequeueable,
                drainReason,
                ticketText,
                partition,
                false,
                pausedMillis);
    }

    RequeueRecord withDrainReason(String reason) {
        return new RequeueRecord(
                job,
                stage,
                firstTarget,
                target,
                cores,
                restarts,
                endMillis,
                wasRequeueable,
                reason,
                ticketText,
                partition,
                hasPlaceholder,
                pausedMillis);
    }

    /** Returns this record for a job that stops computing, or computes again. The time between does not count. */
    RequeueRecord paused(boolean pauses, long nowMillis) {
        return new RequeueRecord(
                job,
                stage,
                firstTarget,
                target,
                cores,
                restarts,
                endMillis(nowMillis),
                wasRequeueable,
                drainReason,
                ticketText,
                partition,
                hasPlaceholder,
                pauses ? nowMillis : 0);
    }

    boolean isPaused() {
        return pausedMillis != 0;
    }

    /** Returns whether the job must get its allocation on a certain node. */
    boolean isPinned() {
        return !target.equals(Job.STORAGE);
    }

    /** Returns the end of the job's time if it computes from now on; 0 if it has no limit. */
    long endMillis(long nowMillis) {
        return endMillis != 0 && isPaused() ? endMillis + nowMillis - pausedMillis : endMillis;
    }

    /** Returns the ticket as it is now. */
    Ticket ticket(long nowMillis) {
        Ticket first = Ticket.in(ticketText)
                .orElseGet(() -> new Ticket(
                        job.id(),
                        Ticket.State.MOVING,
                        restarts,
                        new Ticket.Terms(0, 0, 0, wasRequeueable),
                        Set.of(),
                        0,
                        0,
                        0));
        long leftSeconds = timesOut() ? 0 : Ticket.secondsUntil(endMillis(nowMillis), nowMillis);
        return first.withRestarts(restarts).withTime(leftSeconds, first.moreSeconds());
    }

    /** Returns whether the job gets no next allocation, because it has used up its time. */
    boolean timesOut() {
        return Ticket.in(ticketText)
                .filter(ticket -> ticket.state() == Ticket.State.TIMEOUT)
                .isPresent();
    }
}
