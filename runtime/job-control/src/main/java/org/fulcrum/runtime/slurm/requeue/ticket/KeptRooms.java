package org.fulcrum.runtime.slurm.requeue.ticket;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.slurm.SiteReservations;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmException;
import org.fulcrum.runtime.slurm.SlurmJob;

/**
 * The reservations that keep the nodes of a stored job while some of them reboot. Slurm starts a job in a reservation
 * before all other jobs, as soon as the nodes are back. Any node may repeat each change. Thread-safe.
 */
public record KeptRooms(SlurmController slurm) {
    private static final String PREFIX = "fulcrum-kept-";
    /** The job must end before its reservation, and Slurm rounds its limit up. */
    private static final int EXTRA_MINUTES = 3;

    /** Returns whether a job waits or runs in its kept room. */
    public static boolean has(SlurmJob job) {
        return job.reservation().startsWith(PREFIX);
    }

    /** Returns whether a job still waits for its room, although the time for that has passed. */
    public static boolean hasExpired(SlurmJob job, long nowMillis) {
        return has(job)
                && job.isPending()
                && Ticket.of(job).map(Ticket::keptSeconds).orElse(0L) * 1000 < nowMillis;
    }

    /** Reserves the nodes and the licences of a job that still has its allocation. */
    public void create(SlurmJob job, Ticket ticket, long nowMillis) throws IOException {
        long seconds = Math.max(0, ticket.keptSeconds() - nowMillis / 1000) + ticket.leftSeconds();
        slurm.removeReservation(PREFIX + ticket.job());
        slurm.reserve(new SlurmController.Reservation(
                PREFIX + ticket.job(),
                String.join(",", job.nodes()),
                job.demands().partition(),
                0,
                job.owner().uid(),
                ticket.leftSeconds() == 0 ? "UNLIMITED" : Long.toString(seconds / 60 + EXTRA_MINUTES),
                true,
                job.demands().licences()));
    }

    /** Puts a job that waits into its room. Returns false if the room is gone. */
    public boolean enter(SlurmJob job, String jobId) throws IOException {
        try {
            slurm.change(job.id(), now -> now.isPending() ? List.of("ReservationName=" + PREFIX + jobId) : List.of());
            return true;
        } catch (SlurmException failed) {
            if (!failed.lacksReservation()) {
                throw failed;
            }
            return false;
        }
    }

    /** Takes a job out of its room, and removes the room. */
    public void remove(SlurmJob job, String jobId) throws IOException {
        Optional<SlurmJob> inRoom = slurm.job(job.id()).filter(now -> has(now) && !now.isOver());
        if (inRoom.isPresent()) {
            slurm.leaveReservation(inRoom.get());
        }
        slurm.removeReservation(PREFIX + jobId);
    }

    /** Lets the jobs start elsewhere that wait for one of some nodes, which are given by their names in Slurm. */
    public void release(Set<String> nodes) throws IOException {
        Set<String> names = SiteReservations.read(slurm).entries().stream()
                .filter(room ->
                        room.name().startsWith(PREFIX) && room.nodes().stream().anyMatch(nodes::contains))
                .map(SiteReservations.Entry::name)
                .collect(Collectors.toSet());
        for (SlurmJob job : names.isEmpty() ? List.<SlurmJob>of() : slurm.jobs("--states=PENDING")) {
            if (names.contains(job.reservation())) {
                remove(job, job.reservation().substring(PREFIX.length()));
            }
        }
    }
}
