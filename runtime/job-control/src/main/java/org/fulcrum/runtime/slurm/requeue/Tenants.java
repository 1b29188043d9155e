package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.lifecycle.JobOperation;
import org.fulcrum.runtime.lifecycle.ports.JobProcesses;
import org.fulcrum.runtime.slurm.InnerSlurm;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the directories and tickets that Slurm jobs leave behind on this node. Thread-safe, except for
 * {@link #update}.
 */
final class Tenants {
    private static final Logger LOG = LoggerFactory.getLogger(Tenants.class);

    private static final long RETRY_MILLIS = 5_000;

    /** Max time for which the Epilog of a job that has ended is awaited. */
    private static final long EPILOG_MILLIS = 600_000;

    private final SlurmContext context;
    private final Map<Job, Tenant> tenants = new ConcurrentHashMap<>();

    private static final class Tenant {
        private final PrologDirectories directories;
        private long dueMillis;
        private long endedMillis;

        Tenant(PrologDirectories directories) {
            this.directories = directories;
        }
    }

    Tenants(SlurmContext context) {
        this.context = context;
    }

    /** Notes a job that is still frozen. It may end, and its Epilog may run, before the next update. */
    void arrived(Job job) {
        context.local().recordSteps(job.firstPid());
        Map<String, String> directories = context.moves().scratchDirectories(job);
        if (!directories.isEmpty()) {
            tenants.putIfAbsent(job, new Tenant(PrologDirectories.of(directories)));
        }
    }

    /** Notes a job that may end before the next update. */
    void add(Job job) {
        tenants.computeIfAbsent(
                job, _ -> new Tenant(PrologDirectories.of(context.moves().scratchDirectories(job))));
    }

    /** Does what is due. */
    void update() {
        context.jobs().running().stream().filter(Job::isOfSlurm).forEach(this::add);
        long now = context.clock().epochMillis();
        tenants.entrySet().removeIf(entry -> {
            try {
                return isDone(entry.getKey(), entry.getValue(), now);
            } catch (IOException | RuntimeException e) {
                LOG.debug("cannot check job {}", entry.getKey().id(), e);
                entry.getValue().dueMillis = now + RETRY_MILLIS;
                return false;
            }
        });
    }

    private boolean isDone(Job job, Tenant tenant, long now) throws IOException {
        JobProcesses.Fate fate = context.jobs().fateOf(job);
        if (fate == JobProcesses.Fate.RUNS_HERE) {
            return false;
        }
        if (job.isPart() && tenant.endedMillis == 0) {
            removeInnerSlurm(job);
        }
        if (fate != JobProcesses.Fate.HAS_ENDED || job.keeperPid() == 0) {
            return true;
        }
        if (tenant.endedMillis == 0) {
            tenant.endedMillis = now;
            tenant.dueMillis = now;
        }
        return now - tenant.endedMillis > EPILOG_MILLIS || now >= tenant.dueMillis && checkEnded(job, tenant, now);
    }

    private void removeInnerSlurm(Job part) {
        context.moves()
                .abandonedScratch(part, InnerSlurm.SCRATCH)
                .ifPresent(scratch -> context.moves().removeTree(part, InnerSlurm.directoryOf(part, scratch)));
    }

    /** Removes the ticket of a job that Slurm has requeued, and whose processes have ended here. */
    private void letStartAgain(Job job, SlurmJob requeued) throws IOException {
        // Without a handover on this node, an open ticket stems from the job's arrival.
        boolean removesOpenTicket = !job.isProtected()
                && !context.controller().status(job.id()).has(JobOperation.HANDOVER)
                && Ticket.of(requeued)
                        .filter(ticket -> ticket.isOpen() && ticket.terms().isRequeueable())
                        .isPresent();
        if (removesOpenTicket) {
            context.tickets().leaveReservation(requeued, job.id());
        }
        context.tickets().remove(job.slurmId(), job.id(), removesOpenTicket);
    }

    /** Returns true when the job's allocation has ended, with its Epilog. */
    private boolean checkEnded(Job job, Tenant tenant, long now) throws IOException {
        Optional<SlurmJob> found = context.slurm().job(job.slurmId());
        if (found.filter(present ->
                        present.isOn(context.self()) || present.state().equals("COMPLETING"))
                .isPresent()) {
            tenant.dueMillis = now + (now - tenant.endedMillis) / 2;
            return false;
        }
        if (found.filter(SlurmJob::isPending).isPresent()) {
            letStartAgain(job, found.get());
        }
        if (context.local().runsEpilog()) {
            tenant.dueMillis = now + RETRY_MILLIS;
            return false;
        }
        tenant.directories.removable().forEach(path -> context.moves().removeTree(job, path));
        PrologDirectories.emptyOnes(context.moves().scratchDirectories(job))
                .forEach(path -> context.moves().removeTree(job, path));
        return true;
    }
}
