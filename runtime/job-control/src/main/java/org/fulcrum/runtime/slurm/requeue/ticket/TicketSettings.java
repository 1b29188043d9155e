package org.fulcrum.runtime.slurm.requeue.ticket;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.slurm.Placeholder;
import org.fulcrum.runtime.slurm.SlurmJob;

/** Computes the settings of {@code scontrol update} for each change of a {@link Ticket}. Does no I/O. */
public final class TicketSettings {
    private TicketSettings() {}

    public static String comment(SlurmJob job, Ticket ticket) {
        return "AdminComment=" + ticket.addTo(job.adminComment());
    }

    /**
     * Returns the limit for a job that waits. Slurm counts whole minutes here, so {@link #settled} sets the exact end.
     */
    public static List<String> limit(SlurmJob job, long leftSeconds) {
        long minutes = Math.ceilDiv(leftSeconds, 60);
        if (minutes == 0) {
            return List.of();
        }
        // Slurm refuses a limit below the job's minimum, and may cut the limit down to that minimum.
        return job.times().minMinutes() == 0
                ? List.of("TimeLimit=" + minutes)
                : List.of("TimeLimit=" + minutes, "TimeMin=" + minutes);
    }

    /**
     * Returns the settings that give each part of a job that waits a node like its last one. They stay for the job's
     * life.
     */
    public static List<String> shares(Ticket ticket) {
        Ticket.Terms terms = ticket.terms();
        return terms.nodes() == 0
                ? List.of()
                : List.of("NumNodes=" + terms.nodes() + "-" + terms.nodes(), "MinCPUsNode=" + terms.share());
    }

    /** Returns the settings that let a stored job start anywhere. Slurm takes no priority for a job that is held. */
    public static List<String> queued(SlurmJob job, Ticket ticket) {
        List<String> settings = new ArrayList<>(waiting(job, ticket.with(Ticket.State.QUEUED)));
        if (ticket.goesFirst() && !job.isHeld()) {
            settings.add("Priority=" + Placeholder.TOP_PRIORITY);
        }
        return settings;
    }

    /** Returns the settings of a stored job that waits, for the queue or for a person. */
    public static List<String> waiting(SlurmJob job, Ticket ticket) {
        // A repeated step has the ticket from before its first run, and a person may have changed the limit since.
        Ticket current = Ticket.of(job)
                .filter(stored ->
                        stored.isOpen() && stored.terms().setMinutes() != 0 && stored.restarts() == ticket.restarts())
                .map(ticket::withTimesOf)
                .orElse(ticket)
                .following(job);
        long leftSeconds = current.resumed().leftSeconds();
        List<String> settings = new ArrayList<>(List.of(
                comment(job, current.withSetLimit(Math.ceilDiv(leftSeconds, 60))), "ReqNodeList=", "StartTime=now"));
        // A person may change the limit between the reading of the job and this order. So an equal limit is left out.
        if (job.times().limitMinutes() != Math.ceilDiv(leftSeconds, 60)
                || job.times().minMinutes() != 0) {
            settings.addAll(limit(job, leftSeconds));
        }
        settings.addAll(shares(ticket));
        return settings;
    }

    /**
     * Returns the settings of a job that runs in an allocation again. The ticket stays only if it is needed later.
     *
     * @param endMillis the end of the job's time; 0 if it has no limit
     */
    public static List<String> settled(SlurmJob job, Ticket ticket, long endMillis, long nowMillis) {
        Ticket.Terms terms = ticket.terms();
        // Further parts resume after this, so they still need FORCE.
        Set<Ticket.Flag> flags = ticket.flags().stream()
                .filter(flag -> flag == Ticket.Flag.STEPS
                        || flag == Ticket.Flag.WARNED
                        || flag == Ticket.Flag.FORCE && terms.nodes() > 0)
                .collect(Collectors.toCollection(HashSet::new));
        if (ticket.timesOutIn(job)) {
            flags.add(Ticket.Flag.LATE);
        }
        long shiftSeconds = endMillis == 0
                ? 0
                : Math.max(endMillis, nowMillis) / 1000 - job.times().endSeconds();
        long nextLimit = job.times().limitMinutes() + (shiftSeconds + 30) / 60; // as Slurm rounds a new end
        boolean isNeeded = !flags.isEmpty()
                || ticket.grantedSeconds() > 0
                || terms.limitMinutes() != nextLimit
                || terms.minMinutes() != job.times().minMinutes();
        Ticket rest = new Ticket(
                ticket.job(),
                ticket.isProtected() ? Ticket.State.PROTECTED : Ticket.State.RUNNING,
                job.restarts(),
                isNeeded
                        ? new Ticket.Terms(terms.limitMinutes(), terms.minMinutes(), 0, true, 0, 0, nextLimit)
                        : new Ticket.Terms(0, 0, 0, true),
                flags,
                0,
                0,
                ticket.grantedSeconds());
        List<String> settings = new ArrayList<>(List.of(
                isNeeded || ticket.isProtected()
                        ? comment(job, rest)
                        : "AdminComment=" + Ticket.without(job.adminComment())));
        if (endMillis != 0 && Math.abs(endMillis - job.times().endSeconds() * 1000) > 1000) {
            settings.add("EndTime=now+" + Math.max(2, (endMillis - nowMillis) / 1000));
        }
        if (job.isRequeueable() && !terms.isRequeueable()) {
            settings.add("Requeue=0");
        }
        if (job.nice() != terms.nice()) { // a priority that was set has cleared it
            settings.add("Nice=" + terms.nice());
        }
        return settings;
    }

    /** Returns the settings that move the end of a running job by whole minutes. */
    public static List<String> extended(SlurmJob job, long minutes, long nowMillis) {
        List<String> settings = new ArrayList<>(
                List.of("EndTime=now+" + Math.max(2, job.times().endSeconds() + 60 * minutes - nowMillis / 1000)));
        Ticket.of(job)
                .filter(ticket -> ticket.terms().setMinutes() != 0)
                .ifPresent(ticket -> settings.add(
                        comment(job, ticket.withSetLimit(ticket.terms().setMinutes() + minutes))));
        return settings;
    }

    /**
     * Returns the settings of a job whose script starts again, after a requeue that was not Fulcrum's. Returns none
     * unless the controller has counted that requeue.
     */
    public static List<String> restarted(SlurmJob job, Ticket closed) {
        if (job.restarts() <= closed.restarts()) {
            return List.of();
        }
        Ticket ticket = closed.following(job);
        List<String> settings = new ArrayList<>(List.of("AdminComment=" + Ticket.without(job.adminComment())));
        if (ticket.terms().limitMinutes() != 0) {
            settings.add("TimeLimit=" + ticket.terms().limitMinutes());
        }
        if (ticket.terms().minMinutes() != 0 && job.isPending()) {
            settings.add("TimeMin=" + ticket.terms().minMinutes());
        }
        return settings;
    }
}
