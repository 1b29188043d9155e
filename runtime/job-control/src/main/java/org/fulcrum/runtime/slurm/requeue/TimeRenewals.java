package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;
import org.fulcrum.runtime.slurm.requeue.ticket.TicketSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps Slurm's time limit from ending a job while its image is written or read. A transfer that makes no progress gets
 * no further time. Not thread-safe.
 */
final class TimeRenewals {
    private static final Logger LOG = LoggerFactory.getLogger(TimeRenewals.class);
    private static final long FIRST_CHECK_MILLIS = 3_000;
    private static final long CHECK_MILLIS = 20_000;

    /**
     * A job whose ticket has its remaining time gets this time whenever it has less. The settling of the ticket takes
     * that back.
     */
    private static final long RESERVE_MINUTES = 5;

    private final Map<String, Transfer> byJob = new HashMap<>();

    private static final class Transfer {
        private long dueMillis;
        private List<?> progress = List.of();
        private long firstLeftSeconds;

        Transfer(long dueMillis) {
            this.dueMillis = dueMillis;
        }
    }

    /**
     * Renews the times that are due.
     *
     * @param slurmIds the ids in Slurm of the jobs that are being stored or resumed, by their ids in Fulcrum
     */
    void update(SlurmContext context, Map<String, String> slurmIds, List<Activity> moves, long nowMillis) {
        for (Map.Entry<String, String> job : due(slurmIds, moves, nowMillis).entrySet()) {
            try {
                renew(context, job.getKey(), job.getValue());
            } catch (IOException e) {
                LOG.warn(
                        LogEvent.SLURM_FAILED,
                        "cannot extend the time limit of job {} during its transfer, trying again: {}",
                        job.getKey(),
                        e.getMessage());
            }
        }
    }

    /**
     * Returns the jobs that have made progress since their last check. For a job that waits for its turn, the other
     * transfers count.
     */
    Map<String, String> due(Map<String, String> slurmIds, List<Activity> moves, long nowMillis) {
        byJob.keySet().retainAll(slurmIds.keySet());
        Map<String, String> due = new HashMap<>();
        slurmIds.forEach((id, slurmId) -> {
            Transfer transfer = byJob.computeIfAbsent(id, _ -> new Transfer(nowMillis + FIRST_CHECK_MILLIS));
            List<Activity> own = moves.stream()
                    .filter(move -> move.job().equals(Optional.of(id)))
                    .toList();
            List<?> progress = (own.isEmpty() ? moves : own)
                    .stream()
                            .map(move -> List.of(move.id(), move.phase(), move.bytesDone()))
                            .toList();
            if (nowMillis >= transfer.dueMillis && !progress.equals(transfer.progress)) {
                transfer.dueMillis = nowMillis + CHECK_MILLIS;
                transfer.progress = progress;
                due.put(id, slurmId);
            }
        });
        return due;
    }

    private void renew(SlurmContext context, String jobId, String slurmId) throws IOException {
        AtomicBoolean hasTimedOut = new AtomicBoolean();
        boolean isExtended = context.slurm().change(slurmId, job -> {
            hasTimedOut.set(!job.isAllocated() && timesOut(job));
            return settings(jobId, job, context.clock().epochMillis());
        });
        if (hasTimedOut.get()) {
            context.controller()
                    .status(jobId)
                    .running()
                    .ifPresent(running -> context.slurmPorts().cancellation().accept(running.job()));
        }
        Optional<SlurmJob> job = isExtended ? context.slurm().job(slurmId) : Optional.empty();
        if (job.filter(SlurmJob::isRunning).isPresent()) {
            context.tickets().leaveReservation(job.get(), Job.wholeId(jobId));
        }
    }

    /**
     * Such a job gets only its first extension. If Slurm ends the job during its hibernation, the hibernation ends too.
     */
    private static boolean timesOut(SlurmJob job) {
        return Ticket.of(job).filter(ticket -> ticket.timesOutIn(job)).isPresent();
    }

    /**
     * Returns the renewal of a job that is {@link #due}. If no ticket will take the time back, the job gets only the
     * minutes that the transfer has cost.
     */
    List<String> settings(String jobId, SlurmJob job, long nowMillis) {
        long left = Ticket.secondsUntil(job.times().endSeconds() * 1000, nowMillis);
        if (left == 0 || !job.isRunning() || job.isPreempted() || timesOut(job)) {
            return List.of();
        }
        if (Ticket.of(job)
                .filter(ticket -> ticket.isOpen() && ticket.leftSeconds() != 0)
                .isPresent()) {
            return left < 60 * RESERVE_MINUTES ? TicketSettings.extended(job, RESERVE_MINUTES, nowMillis) : List.of();
        }
        Transfer transfer = Objects.requireNonNull(byJob.get(jobId));
        if (transfer.firstLeftSeconds == 0) {
            transfer.firstLeftSeconds = left;
        }
        long minutes = (transfer.firstLeftSeconds - left) / 60;
        return minutes > 0 ? TicketSettings.extended(job, minutes, nowMillis) : List.of();
    }
}
