package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.lifecycle.JobOperation;
import org.fulcrum.runtime.lifecycle.JobStatus;
import org.fulcrum.runtime.lifecycle.StepResult;
import org.fulcrum.runtime.lifecycle.ports.Evictions;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.member.config.SlurmRules;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.allocation.SlurmAllocation;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;
import org.fulcrum.runtime.slurm.requeue.ticket.TotalTime;
import org.fulcrum.runtime.slurm.timeout.TimeWish;
import org.fulcrum.runtime.slurm.timeout.TimeoutSchedule;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the tickets of the Slurm jobs that have moved here, and the limits of those that must be stored at their
 * limit. Other jobs cost no question to the controller. Thread-safe.
 */
final class TimeChecks {
    private static final Logger LOG = LoggerFactory.getLogger(TimeChecks.class);
    private static final StepResult SOON = new StepResult.Done(Duration.ofSeconds(5));

    /** The old node settles the ticket of a direct move. After this time, it may have died. */
    private static final long OLD_NODE_MILLIS = 60_000;

    /** An administrator may change the time limit of a job, or the rules of the site. */
    private static final long MAX_PAUSE_SECONDS = 600;

    /** Like {@link #MAX_PAUSE_SECONDS}, for the checks that may concern all jobs of a site. */
    private static final long MAX_TIMEOUT_PAUSE_SECONDS = 3_600;

    /** A job's first process starts a little later than its allocation, so its run time may be this much shorter. */
    private static final long START_SECONDS = 60;

    private final SlurmContext context;
    private final Evictions evictions;

    /** The jobs whose AdminComment may have a {@link TimeWish}. */
    private final Set<String> updated = ConcurrentHashMap.newKeySet();

    TimeChecks(SlurmContext context, Evictions evictions) {
        this.context = context;
        this.evictions = evictions;
    }

    /** Notes a job that an earlier daemon may have updated. */
    void inherit(Job job) {
        updated.add(job.id());
    }

    StepResult check(JobStatus status) {
        try {
            return check(
                    status.runningJob(),
                    context.clock().millis() - status.running().orElseThrow().sinceMillis());
        } catch (IOException e) {
            LOG.debug("cannot check job {}", status.id(), e);
            return new StepResult.Failed(Failures.describe(e), true);
        }
    }

    private StepResult check(Job job, long hereMillis) throws IOException {
        long now = context.clock().epochMillis();
        Optional<SlurmAllocation> proxy = context.local().allocationOf(job);
        long idleSeconds = job.keeperPid() != 0 || updated.contains(job.id())
                ? 0
                : proxy.map(found -> secondsWithoutQuestion(job, found)).orElse(MAX_PAUSE_SECONDS);
        if (idleSeconds > 0) {
            return new StepResult.Done(Duration.ofSeconds(Math.min(idleSeconds, MAX_PAUSE_SECONDS)));
        }
        Optional<SlurmJob> found =
                context.slurm().job(job.slurmId()).filter(candidate -> candidate.isOn(context.self()));
        if (context.controller().status(job.id()).has(JobOperation.HANDOVER)) {
            return SOON; // it has begun during the question, and owns the ticket
        }
        if (found.isEmpty()) {
            updated.remove(job.id());
            return StepResult.FINAL;
        }
        SlurmJob slurmJob = found.get();
        Optional<Ticket> open = Ticket.of(slurmJob).filter(Ticket::isOpen);
        if (open.isPresent()) {
            if (open.get().state() != Ticket.State.MOVING) {
                context.tickets()
                        .settle(
                                slurmJob,
                                open.get(),
                                Math.max(0, now - hereMillis - slurmJob.times().startSeconds() * 1000));
            } else if (hereMillis > OLD_NODE_MILLIS) {
                context.tickets().settle(slurmJob, open.get(), 0);
            }
            return SOON;
        }
        context.tickets().completeCount(slurmJob);
        updated.removeIf(id -> context.controller().status(id).running().isEmpty());
        return proxy.isEmpty() || slurmJob.times().endSeconds() == 0
                ? StepResult.FINAL
                : checkLimit(job, slurmJob, proxy.get());
    }

    /** Returns for how long the variables of a job show that its limit does not matter. */
    private long secondsWithoutQuestion(Job job, SlurmAllocation proxy) {
        if (!context.totalTimeOf(proxy, "").time().isZero()) {
            return 0;
        }
        return earliestTimeout(job, proxy, "")
                .map(seconds ->
                        seconds - TimeoutSchedule.LEAD_SECONDS - context.clock().epochMillis() / 1000)
                .orElse(MAX_PAUSE_SECONDS);
    }

    /** Returns from when on a job is stored if it times out, in seconds since 1970. */
    private Optional<Long> earliestTimeout(Job job, SlurmAllocation proxy, String comment) {
        SlurmRules.Timeouts rules = context.slurmPorts().rules().get().timeouts();
        String wish = TimeWish.TIMEOUT.valueIn(proxy::variable, comment);
        if (!context.canStore() || wish.equals(TimeWish.KILL)) {
            return Optional.empty();
        }
        return wish.equals(TimeWish.STORE)
                ? Optional.of(0L)
                : Optional.of(job.startedMillis() / 1000 + rules.minimum().toSeconds() - START_SECONDS)
                        .filter(_ -> rules.stores());
    }

    private StepResult checkLimit(Job job, SlurmJob slurmJob, SlurmAllocation proxy) throws IOException {
        TimedOutJobs timedOut = new TimedOutJobs(context);
        Ticket ticket = Ticket.issue(
                slurmJob,
                job.id(),
                Ticket.State.STORED,
                Set.of(),
                context.clock().epochMillis());
        if (context.totalTimeOf(proxy, slurmJob.adminComment()).exceeds(ticket)) {
            long spareSeconds = ticket.leftSeconds()
                    - TotalTime.marginSeconds(ticket.terms().limitMinutes(), timedOut.bytesOf(job));
            if (spareSeconds > 0) {
                return approach(spareSeconds, MAX_PAUSE_SECONDS);
            }
            evictions.evict(job, MoveCause.OVERDUE, "its time limit is near");
            return SOON;
        }
        Optional<Long> earliest = earliestTimeout(job, proxy, slurmJob.adminComment());
        Optional<TimeoutSchedule> schedule = earliest.isEmpty() ? Optional.empty() : timedOut.scheduleOf(job, slurmJob);
        long spareSeconds = schedule.filter(found -> found.storeSeconds() >= earliest.orElseThrow())
                .filter(_ -> !slurmJob.isPreempted() && !Ticket.has(slurmJob, Ticket.Flag.LATE))
                .map(found -> found.storeSeconds() - context.clock().epochMillis() / 1000)
                .filter(seconds -> seconds > 0)
                .map(seconds -> seconds - TimeoutSchedule.LEAD_SECONDS)
                .orElse(2 * MAX_TIMEOUT_PAUSE_SECONDS);
        if (spareSeconds > 0) {
            return approach(spareSeconds, MAX_TIMEOUT_PAUSE_SECONDS);
        }
        evictions.evict(job, MoveCause.TIMEOUT, "it has reached its time limit");
        return SOON;
    }

    /** Returns the pause before the next check, which is half of a long time. */
    private static StepResult approach(long seconds, long maxSeconds) {
        return new StepResult.Done(
                Duration.ofMillis(Math.min(1000 * maxSeconds, (seconds > 60 ? 500 : 1000) * seconds)));
    }

    /** Stores the new requests of a job's user in Slurm, and checks the job again. */
    void update(Job job, JobAction.Update update) throws IOException, OperatorException {
        SlurmAllocation proxy = context.allocationOf(job).orElseThrow(() -> RequeueCheck.refusal(job, "has no proxy"));
        SlurmJob slurmJob = context.slurm()
                .job(job.slurmId())
                .filter(found -> found.owner().uid() == job.uid() && found.isOn(context.self()))
                .orElseThrow(() -> RequeueCheck.refusal(job, "is changing its allocation; try again"));
        Optional<String> obstacle = obstacleOf(update, slurmJob);
        if (obstacle.isEmpty()
                && (update.totalMinutes() > 0 || update.storesAtTimeout().orElse(false))) {
            obstacle = RequeueCheck.obstacleAtStart(
                    context,
                    slurmJob,
                    proxy,
                    job.parts().size(),
                    context.cluster().settings().get(ClusterFacts.SHARED_AGE));
        }
        if (obstacle.isPresent()) {
            throw RequeueCheck.refusal(job, obstacle.get());
        }
        context.slurm().change(job.slurmId(), now -> {
            String comment = update.storesAtTimeout()
                    .map(stores -> TimeWish.TIMEOUT.addTo(now.adminComment(), stores ? TimeWish.STORE : TimeWish.KILL))
                    .orElse(now.adminComment());
            return List.of("AdminComment="
                    + (update.totalMinutes() > 0
                            ? TimeWish.TOTAL_TIME.addTo(comment, Long.toString(update.totalMinutes()))
                            : comment));
        });
        updated.add(job.id());
        context.controller().awaitStep(job.id(), JobOperation.TIME_CHECK);
        context.controller().retry(job.id(), JobOperation.TIME_CHECK);
    }

    private Optional<String> obstacleOf(JobAction.Update update, SlurmJob slurmJob) {
        long maxMinutes = context.slurmPorts().rules().get().maxTotalTime().toMinutes();
        if (!context.canStore()) {
            return Optional.of("cannot be stored, because its node has no checkpoint.directory");
        }
        if (slurmJob.times().endSeconds() == 0) {
            return Optional.of("has no time limit");
        }
        if (update.totalMinutes() > maxMinutes) {
            return Optional.of(
                    maxMinutes == 0
                            ? "cannot get a total time, because this site has not set slurm.total.time"
                            : "can get a total time of at most " + maxMinutes + " min on this site");
        }
        return Optional.empty();
    }
}
