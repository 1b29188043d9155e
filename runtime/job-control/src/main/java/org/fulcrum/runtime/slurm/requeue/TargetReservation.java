package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.slurm.BatchProxy;
import org.fulcrum.runtime.slurm.SiteReservations;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmException;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.requeue.ticket.SideFiles;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;
import org.fulcrum.runtime.slurm.requeue.ticket.TicketSettings;

/** The reservation that keeps the room for a job, and leads the job to its target. Not thread-safe. */
final class TargetReservation {
    /** The job must start within this time, because it must end before the reservation. */
    private static final int EXTRA_MINUTES = 3;

    private final SlurmContext context;
    private final Job job;
    private final String name;
    private String reservedNode = "";

    TargetReservation(SlurmContext context, Job job) {
        this.context = context;
        this.job = job;
        name = BatchProxy.reservationOf(job.id());
    }

    /**
     * Reserves the whole local node, because it may be drained, and no other job must start while it is open. The same
     * holds for all nodes of a job with several. Refuses a new node that the site has reserved before the job's end.
     */
    void create(RequeueRecord record, SlurmJob slurmJob) throws IOException {
        boolean overlaps = record.target().equals(context.self()) || record.hasPlaceholder() || job.hasPeers();
        long now = context.clock().epochMillis();
        long left = record.ticket(now).leftSeconds();
        if (overlaps && !record.target().equals(context.self())) {
            SiteReservations.read(context.slurm())
                    .requireFree(
                            Stream.of(SlurmController.slurmName(record.target()).split(","))
                                    .filter(node -> !slurmJob.isOn(node))
                                    .toList(),
                            now / 1000,
                            record.endMillis(now) / 1000);
        }
        context.slurm()
                .reserve(new SlurmController.Reservation(
                        name,
                        record.target(),
                        record.partition(),
                        overlaps ? 0 : record.cores(),
                        job.uid(),
                        left == 0 ? "UNLIMITED" : Long.toString(Math.ceilDiv(left, 60) + EXTRA_MINUTES),
                        overlaps));
        reservedNode = record.target();
    }

    /**
     * Puts a job that waits into the reservation, with its remaining time. The job is held whenever it lacks the
     * reservation.
     */
    void bind(SlurmJob slurmJob, RequeueRecord record) throws IOException {
        try {
            if (!reservedNode.equals(record.target())) {
                context.slurm().hold(slurmJob);
                remove(Optional.of(slurmJob));
                create(record, slurmJob);
            }
            Ticket ticket = record.ticket(context.clock().epochMillis());
            SideFiles.redirect(context.slurm(), slurmJob, ticket);
            context.slurm().change(job.slurmId(), now -> {
                List<String> settings =
                        new ArrayList<>(List.of("ReqNodeList=", "ReservationName=" + name, "StartTime=now"));
                settings.addAll(TicketSettings.limit(now, ticket.leftSeconds()));
                settings.addAll(TicketSettings.shares(ticket));
                if (!record.ticketText().isEmpty()) {
                    settings.add(TicketSettings.comment(now, ticket.with(Ticket.State.MOVING)));
                }
                return settings;
            });
        } catch (SlurmException failed) {
            reservedNode = "";
            throw failed;
        }
    }

    /** Slurm removes no reservation that a job has. */
    void remove(Optional<SlurmJob> living) throws IOException {
        if (living.isPresent() && living.get().reservation().equals(name)) {
            context.slurm().leaveReservation(living.get());
        }
        context.slurm().removeReservation(name);
        reservedNode = "";
    }
}
