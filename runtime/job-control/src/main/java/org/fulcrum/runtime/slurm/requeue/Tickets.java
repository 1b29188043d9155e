package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.job.Part;
import org.fulcrum.runtime.slurm.BatchProxy;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.requeue.ticket.KeptRooms;
import org.fulcrum.runtime.slurm.requeue.ticket.SideFiles;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;
import org.fulcrum.runtime.slurm.requeue.ticket.TicketSettings;
import org.fulcrum.runtime.work.NodeClock;

/** Changes jobs in Slurm as their tickets demand. Any node may repeat each change. Thread-safe. */
record Tickets(SlurmController slurm, NodeClock clock) {

    /** Returns whether Slurm still has the ticket of the same handover, or none. */
    private static boolean isCurrent(SlurmJob job, Ticket ticket) {
        return Ticket.of(job)
                .map(stored -> stored.isOpen() && stored.restarts() <= ticket.restarts())
                .orElse(true);
    }

    /** Puts a stored job that waits into the queue, or leaves it held if its ticket says so. */
    void queue(SlurmJob job, Ticket ticket) throws IOException {
        SideFiles.redirect(slurm, job, ticket);
        awaitNextSecond(); // also for a held job, which a person may release at once
        boolean keepsRoom = ticket.state() != Ticket.State.HELD
                && ticket.keptSeconds() * 1000 > clock.epochMillis()
                && rooms().enter(job, ticket.job());
        if (!keepsRoom && KeptRooms.has(job)) {
            rooms().remove(job, ticket.job());
        } else if (!keepsRoom && !job.reservation().isEmpty()) {
            slurm.leaveReservation(job);
        }
        if (ticket.state() == Ticket.State.HELD) {
            slurm.change(
                    job.id(),
                    now -> now.isPending() && isCurrent(now, ticket) ? TicketSettings.waiting(now, ticket) : List.of());
        } else {
            if (job.isHeld()) { // a release gives the job a new priority, behind all jobs that wait
                slurm.release(job);
            }
            queueReleased(job, ticket);
            Turn.shortenDelays(slurm, clock, job.arrayId(), Set.of());
        }
    }

    KeptRooms rooms() {
        return new KeptRooms(slurm);
    }

    /** Like {@link #queue}, but lifts no hold. */
    void queueReleased(SlurmJob job, Ticket ticket) throws IOException {
        slurm.change(
                job.id(),
                now -> now.isPending() && isCurrent(now, ticket) ? TicketSettings.queued(now, ticket) : List.of());
    }

    /**
     * Takes back everything that a handover has changed, at the job's new home. The job's time has run again since the
     * start of its allocation, except for {@code loadMillis} in which its image was read.
     */
    void settle(SlurmJob job, Ticket ticket, long loadMillis) throws IOException {
        leaveReservation(job, ticket.job());
        if (ticket.keptSeconds() != 0 && !KeptRooms.has(job)) { // the job has started before it has got its room
            rooms().remove(job, ticket.job());
        }
        if (ticket.state() == Ticket.State.QUEUED && ticket.goesFirst()) {
            slurm.release(job);
        }
        slurm.change(
                job.id(),
                now -> Ticket.of(now)
                        .filter(_ -> now.isAllocated() && isCurrent(now, ticket))
                        .map(stored -> stored.following(now).resumed())
                        .map(resumed -> TicketSettings.settled(
                                now,
                                resumed,
                                resumed.leftSeconds() == 0
                                        ? 0
                                        : (job.times().startSeconds() + resumed.leftSeconds()) * 1000 + loadMillis,
                                clock.epochMillis()))
                        .orElse(List.of()));
    }

    /** Closes the ticket of a job that runs in an allocation again, unless another node has done that. */
    void settle(String slurmId, Ticket ticket, long endMillis) throws IOException {
        slurm.change(
                slurmId,
                now -> now.isAllocated() && Ticket.of(now).isPresent() && isCurrent(now, ticket)
                        ? TicketSettings.settled(now, ticket, endMillis, clock.epochMillis())
                        : List.of());
    }

    /** Removes the reservation in which a job has started. Slurm would end the job with that reservation. */
    void leaveReservation(SlurmJob job, String jobId) throws IOException {
        if (job.reservation().equals(BatchProxy.reservationOf(jobId))) {
            slurm.leaveReservation(job);
            slurm.removeReservation(job.reservation());
        } else if (KeptRooms.has(job)) {
            rooms().remove(job, jobId);
        }
    }

    /** Adds the count of requeues to the ticket of a running job, if release 0.3 has left it out. */
    void completeCount(SlurmJob job) throws IOException {
        Optional<Ticket> old = Ticket.of(job)
                .filter(ticket ->
                        ticket.state() == Ticket.State.RUNNING && ticket.restarts() == 0 && job.restarts() > 0);
        if (old.isPresent()) {
            slurm.change(
                    job.id(),
                    now -> Ticket.of(now).equals(old)
                            ? List.of(TicketSettings.comment(now, old.get().withRestarts(job.restarts())))
                            : List.of());
        }
    }

    /** Opens the ticket of a protected job that Slurm has requeued. Returns false for any other job. */
    boolean reopen(String slurmId, List<Part> parts) throws IOException {
        return slurm.change(
                slurmId,
                job -> Ticket.of(job)
                        .filter(ticket -> ticket.isOutdated(job))
                        .map(ticket -> List.of(TicketSettings.comment(job, ticket.reopened(job.withRoomFor(parts)))))
                        .orElse(List.of()));
    }

    /**
     * Removes the ticket of a requeued job that cannot continue. If that job has moved, Slurm gets its whole time limit
     * again. An open ticket stays, unless {@code mayBeOpen} is set.
     */
    void remove(String slurmId, String jobId, boolean mayBeOpen) throws IOException {
        slurm.change(
                slurmId,
                job -> Ticket.of(job)
                        .filter(ticket -> ticket.job().equals(jobId)
                                && (mayBeOpen || !ticket.isOpen())
                                && (job.isPending() || job.isRunning()))
                        .map(ticket -> TicketSettings.restarted(job, ticket))
                        .orElse(List.of()));
    }

    /**
     * Requeues a job that has waited too long in its allocation for the checkpoint directory. In the queue, it uses up
     * no time, and blocks no node. Returns whether this has happened.
     */
    boolean requeueIfLate(SlurmJob job) throws IOException {
        boolean isLate = job.isRunning()
                && clock.epochMillis() - job.times().startSeconds() * 1000 > Arrival.TIMEOUT.toMillis()
                && Ticket.of(job)
                        .map(ticket -> ticket.state() != Ticket.State.MOVING && job.restarts() > ticket.restarts())
                        .orElse(true);
        if (isLate) {
            slurm.requeue(job, false);
        }
        return isLate;
    }

    /** A node refuses a job that starts in the second of its requeue, as if its credential were the revoked one. */
    void awaitNextSecond() {
        clock.sleep(Duration.ofSeconds(1));
    }
}
