package org.fulcrum.runtime.node.requeue;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.slurm.BatchProxy;
import org.fulcrum.runtime.slurm.InnerSlurm;
import org.fulcrum.runtime.slurm.JobGroups;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.StepHistory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks after the Slurm jobs of this node that have moved here, or that have a total time. Other jobs cost no question
 * to the controller. One thread calls {@link #update}.
 */
final class Tenants {
    private static final Logger LOG = LoggerFactory.getLogger(Tenants.class);

    /** The old node settles the ticket of a direct move. After this time, it may have died. */
    private static final long OLD_NODE_MILLIS = 60_000;

    private static final long RETRY_MILLIS = 5_000;

    /** An administrator may change the time limit of a job. */
    private static final long MAX_PAUSE_MILLIS = 600_000;

    /** Max time for which the Epilog of a job that has ended is awaited. */
    private static final long EPILOG_MILLIS = 600_000;

    private final Requeue.Context context;
    private final Predicate<String> isInHandover;
    private final Function<BatchProxy, TotalTime> totalTimes;
    private final Map<Job, Tenant> tenants = new ConcurrentHashMap<>();

    private static final class Tenant {
        private final long sinceMillis = System.currentTimeMillis();
        private final PrologDirectories directories;
        private long dueMillis;
        private long endedMillis;

        Tenant(PrologDirectories directories) {
            this.directories = directories;
        }
    }

    Tenants(Requeue.Context context, Predicate<String> isInHandover, Function<BatchProxy, TotalTime> totalTimes) {
        this.context = context;
        this.isInHandover = isInHandover;
        this.totalTimes = totalTimes;
    }

    /** Notes a job that is still frozen. It may end, and its Epilog may run, before the next update. */
    void arrived(Job job) {
        JobGroups.of(job.firstPid()).map(StepHistory::new).ifPresent(StepHistory::begin);
        Map<String, String> directories = context.jobs().privateDirectories(job);
        if (!directories.isEmpty()) {
            tenants.putIfAbsent(job, new Tenant(PrologDirectories.of(directories)));
        }
    }

    /** Notes a job that may end before the next update. */
    void add(Job job) {
        tenants.computeIfAbsent(
                job, _ -> new Tenant(PrologDirectories.of(context.jobs().privateDirectories(job))));
    }

    /** Does what is due. */
    void update() {
        context.jobs().runningJobs().stream().filter(Job::isOfSlurm).forEach(this::add);
        long now = System.currentTimeMillis();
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
        LocalJobs.Fate fate = context.jobs().fateOf(job);
        if (fate == LocalJobs.Fate.RUNS_HERE) {
            if (now >= tenant.dueMillis && !isInHandover.test(job.id())) {
                tenant.dueMillis = checkRunning(job, tenant, now);
            }
            return false;
        }
        if (job.isPart() && tenant.endedMillis == 0) {
            removeInnerSlurm(job);
        }
        if (fate != LocalJobs.Fate.HAS_ENDED || job.keeperPid() == 0) {
            return true;
        }
        if (tenant.endedMillis == 0) {
            tenant.endedMillis = now;
            tenant.dueMillis = now;
        }
        return now - tenant.endedMillis > EPILOG_MILLIS || now >= tenant.dueMillis && checkEnded(job, tenant, now);
    }

    private void removeInnerSlurm(Job part) {
        String scratch = part.keeperPid() == 0
                ? InnerSlurm.SCRATCH
                : context.jobs().privateDirectories(part).get(InnerSlurm.SCRATCH);
        if (scratch != null) {
            context.jobs().removeTree(part, InnerSlurm.directoryOf(part, scratch));
        }
    }

    /** Returns the time of the next check. */
    private long checkRunning(Job job, Tenant tenant, long now) throws IOException {
        if (job.position() != 0) {
            return Long.MAX_VALUE;
        }
        Optional<BatchProxy> proxy = BatchProxy.find(context.self(), job);
        Optional<TotalTime> total =
                proxy.map(totalTimes).filter(found -> !found.time().isZero());
        Optional<SlurmJob> found = job.keeperPid() == 0 && total.isEmpty()
                ? Optional.empty()
                : SlurmController.job(job.slurmId()).filter(candidate -> candidate.isOn(context.self()));
        if (found.isEmpty()) {
            return Long.MAX_VALUE;
        }
        Optional<Ticket> open = Ticket.of(found.get()).filter(Ticket::isOpen);
        if (open.isPresent()) {
            if (open.get().state() != Ticket.State.MOVING) {
                Tickets.settle(
                        found.get(),
                        open.get(),
                        Math.max(0, tenant.sinceMillis - found.get().times().startSeconds() * 1000));
            } else if (now - tenant.sinceMillis > OLD_NODE_MILLIS) {
                Tickets.settle(found.get(), open.get(), 0);
            }
            return now + RETRY_MILLIS;
        }
        Tickets.completeCount(found.get());
        return total.isEmpty() || found.get().times().endSeconds() == 0
                ? Long.MAX_VALUE
                : checkTime(job, found.get(), total.get(), now);
    }

    private long checkTime(Job job, SlurmJob slurmJob, TotalTime total, long now) {
        Ticket ticket = Ticket.issue(slurmJob, job.id(), Ticket.State.STORED, Set.of(), now);
        long bytes = JobGroups.of(job.firstPid()).map(JobGroups::anonymousBytes).orElse(0L)
                * Math.max(1, job.parts().size());
        long spareSeconds =
                ticket.leftSeconds() - TotalTime.marginSeconds(ticket.terms().limitMinutes(), bytes);
        if (spareSeconds > 0) {
            return now + Math.min(MAX_PAUSE_MILLIS, spareSeconds > 60 ? 500 * spareSeconds : 1000 * spareSeconds);
        }
        if (total.moreSeconds(ticket) == 0) {
            return now + MAX_PAUSE_MILLIS;
        }
        hibernate(context, job, MoveCause.OVERDUE, "its time limit is near");
        return now + RETRY_MILLIS;
    }

    /** Stores a job on another thread. The events show a failure. */
    static void hibernate(Requeue.Context context, Job job, MoveCause cause, String reason) {
        Thread.ofPlatform().daemon().name("hibernate " + job.id()).start(() -> {
            try {
                MoveResult unusedResult = context.jobs().hibernate(job, cause, reason);
            } catch (OperatorException e) {
                LOG.debug("job {} is not stored", job.id(), e);
            }
        });
    }

    /** Returns true when the job's allocation has ended, with its Epilog. */
    private boolean checkEnded(Job job, Tenant tenant, long now) throws IOException {
        Optional<SlurmJob> found = SlurmController.job(job.slurmId());
        if (found.filter(present ->
                        present.isOn(context.self()) || present.state().equals("COMPLETING"))
                .isPresent()) {
            tenant.dueMillis = now + (now - tenant.endedMillis) / 2;
            return false;
        }
        if (found.filter(SlurmJob::isPending).isPresent()) {
            Tickets.remove(job.slurmId(), job.id());
        }
        if (SlurmController.hasLocalProcess("fulcrum-epilog")) {
            tenant.dueMillis = now + RETRY_MILLIS;
            return false;
        }
        tenant.directories.removable().forEach(path -> context.jobs().removeTree(job, path));
        PrologDirectories.emptyOnes(context.jobs().privateDirectories(job))
                .forEach(path -> context.jobs().removeTree(job, path));
        return true;
    }
}
