package org.fulcrum.runtime.node.requeue;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.fulcrum.runtime.slurm.Placeholder;
import org.fulcrum.runtime.slurm.SlurmJob;

/** Computes the settings of {@code scontrol update} for each change of a {@link Ticket}. Does no I/O. */
final class TicketSettings {
    private TicketSettings() {}

    static String comment(SlurmJob job, Ticket ticket) {
        return "AdminComment=" + ticket.addTo(job.adminComment());
    }

    /**
     * Returns the limit for a job that waits. Slurm counts whole minutes here, so {@link #settled} sets the exact end.
     */
    static List<String> limit(SlurmJob job, long leftSeconds) {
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
    static List<String> shares(Ticket ticket) {
        Ticket.Terms terms = ticket.terms();
        return terms.nodes() == 0
                ? List.of()
                : List.of("NumNodes=" + terms.nodes() + "-" + terms.nodes(), "MinCPUsNode=" + terms.share());
    }

    /** Returns the settings that let a stored job start anywhere. Slurm takes no priority for a job that is held. */
    static List<String> queued(SlurmJob job, Ticket ticket) {
        List<String> settings = new ArrayList<>(
                List.of(comment(job, ticket.with(Ticket.State.QUEUED)), "ReqNodeList=", "StartTime=now"));
        settings.addAll(limit(job, ticket.resumed().leftSeconds()));
        settings.addAll(shares(ticket));
        if (ticket.goesFirst()) {
            settings.add("Priority=" + Placeholder.TOP_PRIORITY);
        }
        return settings;
    }

    /** Returns the settings of a stored job that must wait for a person. */
    static List<String> held(SlurmJob job, Ticket ticket) {
        List<String> settings = new ArrayList<>(List.of(comment(job, ticket), "ReqNodeList=", "StartTime=now"));
        settings.addAll(limit(job, ticket.resumed().leftSeconds()));
        settings.addAll(shares(ticket));
        return settings;
    }

    /**
     * Returns the settings of a job that runs in an allocation again. The ticket stays only if it is needed later.
     *
     * @param endMillis the end of the job's time; 0 if it has no limit
     */
    static List<String> settled(SlurmJob job, Ticket ticket, long endMillis, long nowMillis) {
        Ticket.Terms terms = ticket.terms();
        // Further parts resume after this.
        Set<Ticket.Flag> flags =
                terms.nodes() > 0 && ticket.flags().contains(Ticket.Flag.FORCE) ? Set.of(Ticket.Flag.FORCE) : Set.of();
        boolean isNeeded = !flags.isEmpty()
                || ticket.grantedSeconds() > 0
                || terms.limitMinutes() != job.times().limitMinutes()
                || terms.minMinutes() != job.times().minMinutes();
        Ticket rest = new Ticket(
                ticket.job(),
                ticket.isProtected() ? Ticket.State.PROTECTED : Ticket.State.RUNNING,
                ticket.isProtected() ? job.restarts() : 0,
                isNeeded
                        ? new Ticket.Terms(terms.limitMinutes(), terms.minMinutes(), 0, true)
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

    /** Returns the settings of a job whose script starts again, after a requeue that was not Fulcrum's. */
    static List<String> restarted(SlurmJob job, Ticket ticket) {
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
