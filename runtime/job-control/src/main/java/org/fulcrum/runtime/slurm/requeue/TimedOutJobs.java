package org.fulcrum.runtime.slurm.requeue;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGTERM;

import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.member.config.SlurmRules;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.allocation.OwnHandlers;
import org.fulcrum.runtime.slurm.allocation.SlurmAllocation;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;
import org.fulcrum.runtime.slurm.timeout.Resubmission;
import org.fulcrum.runtime.slurm.timeout.TimeWish;
import org.fulcrum.runtime.slurm.timeout.TimeoutBudget;
import org.fulcrum.runtime.slurm.timeout.TimeoutSchedule;

/**
 * The images of jobs that end at their time limit: which job gets one, and how it continues or expires. The label of
 * the first part has all facts, because Slurm soon forgets the job. Thread-safe.
 */
record TimedOutJobs(SlurmContext context) {
    private SlurmRules.Timeouts rules() {
        return context.slurmPorts().rules().get().timeouts();
    }

    long bytesOf(Job job) {
        return context.local().memoryBytes(job) * Math.max(1, job.parts().size());
    }

    Optional<TimeoutSchedule> scheduleOf(Job job, SlurmJob slurmJob) throws IOException {
        return TimeoutSchedule.of(
                slurmJob,
                bytesOf(job),
                context.cluster().settings().get(ClusterFacts.SHARED_AGE),
                context.cluster().partitions().get(ClusterFacts.SHARED_AGE));
    }

    /** Throws why a job must time out without an image, although it could hibernate. */
    void admit(RequeueCheck check) throws IOException, OperatorException {
        Job job = check.job();
        String wish = TimeWish.TIMEOUT.valueIn(
                check.proxy()::variable, check.slurmJob().adminComment());
        Optional<String> handler = wish.equals(TimeWish.STORE) ? Optional.empty() : ownHandler(check);
        if (handler.isPresent()) {
            throw RequeueCheck.refusal(
                    job,
                    "is not stored at its time limit, because " + handler.get()
                            + "; `#FULCRUM --timeout=store` would store it anyway");
        }
        Optional<String> excess =
                new TimeoutBudget(rules(), context.images().entries("")).excess(job.uid(), bytesOf(job));
        if (excess.isPresent()) {
            throw RequeueCheck.refusal(job, "is not stored at its time limit, because " + excess.get());
        }
    }

    private Optional<String> ownHandler(RequeueCheck check) throws IOException {
        String script = context.script(
                context.cluster().settings().get(ClusterFacts.SHARED_AGE),
                check.job().slurmId());
        if (check.proxy().wasWarned()
                || Ticket.has(check.slurmJob(), Ticket.Flag.WARNED)
                || !check.proxy().variable("SBATCH_SIGNAL").isEmpty()
                || OwnHandlers.requestsSignal(script)) {
            return Optional.of("it has asked for --signal");
        }
        return context.local()
                .handlerAmong(context.members(check.job()))
                .map(name -> "its process " + name + " handles SIGTERM");
    }

    /**
     * Gives the new image of a job its expiry and its request. Returns why the image was removed instead. Many jobs may
     * time out at once, so each checks the budget again after its own mark. Can be repeated.
     */
    Optional<String> keep(Job job, Ticket ticket) throws IOException, OperatorException {
        Optional<StoreEntry> image = context.images().imageOf(job.id());
        Optional<SlurmJob> slurmJob = context.slurm().job(job.slurmId());
        if (image.isEmpty() || slurmJob.isEmpty()) {
            return Optional.empty();
        }
        StoredJob label = image.get().label().orElseThrow();
        if (label.timeout().isEmpty()) {
            context.moves()
                    .storage()
                    .relabel(image.get(), label.withTimeout(List.of(markOf(job, slurmJob.get(), ticket))));
        }
        Optional<String> excess = new TimeoutBudget(rules(), context.images().entries("")).excess(job.uid(), 0);
        if (excess.isPresent()) {
            remove(job);
        }
        return excess;
    }

    private StoredJob.Timeout markOf(Job job, SlurmJob slurmJob, Ticket ticket) throws IOException {
        Optional<SlurmAllocation> proxy = context.allocationOf(job);
        String wish = proxy.map(found -> TimeWish.TIMEOUT.valueIn(found::variable, slurmJob.adminComment()))
                .orElse("");
        return new StoredJob.Timeout(
                context.clock().epochMillis() + rules().expiry().toMillis(),
                slurmJob.handle(),
                ticket.terms().limitMinutes(),
                Resubmission.optionsOf(
                        slurmJob.withRoomFor(job.parts()),
                        proxy.map(found -> found.variable("SLURM_JOB_NAME")).orElse(""),
                        context.slurm().excludedNodes(slurmJob),
                        proxy.map(SlurmAllocation::errorFile).orElse("")),
                wish.equals(TimeWish.STORE),
                "");
    }

    /** The first part is the last one, because its label decides about the whole job. */
    private void remove(Job job) throws OperatorException {
        for (String part : context.images().storedFurtherParts(job)) {
            context.images().end(part, SIGTERM);
        }
        context.images().end(job.id(), SIGTERM);
    }

    /** Returns how the user of a job continues it, as the end of a sentence. */
    static String advice(StoredJob.Timeout mark) {
        return "until " + Instant.ofEpochMilli(mark.expiresMillis()).truncatedTo(ChronoUnit.SECONDS)
                + ", continue it with: fulcrum resume " + Job.SLURM_PREFIX + mark.handle()
                + String.format(Locale.ROOT, " --time %d:%02d:00", mark.limitMinutes() / 60, mark.limitMinutes() % 60);
    }

    boolean hasExpired(StoreEntry entry) {
        return entry.timeout()
                .filter(mark -> context.clock().epochMillis() > mark.expiresMillis())
                .isPresent();
    }

    /** Removes an image whose time is over. Returns false while a new Slurm job waits for it. */
    boolean expire(String jobId) throws IOException, OperatorException {
        Optional<StoreEntry> image = context.images().imageOf(jobId).filter(this::hasExpired);
        if (image.isPresent() && successorOf(image.get()).isPresent()) {
            return false;
        }
        if (image.isPresent()) {
            remove(image.get().label().orElseThrow().job());
        }
        return true;
    }

    /** Returns the Slurm job that waits to continue a stored job. */
    Optional<SlurmJob> successorOf(StoreEntry entry) throws IOException {
        Optional<String> id = entry.timeout().map(StoredJob.Timeout::successor).filter(found -> !found.isEmpty());
        return id.isEmpty()
                ? Optional.empty()
                : context.slurm()
                        .job(id.get())
                        .filter(found -> !found.isOver()
                                && found.owner().uid() == entry.user().uid());
    }

    /** Submits a new Slurm job as the job's user, which takes the image when it starts. Returns its id. */
    String resubmit(StoreEntry entry, JobAction.Resubmit action) throws IOException, OperatorException {
        StoredJob label = entry.label().orElseThrow();
        Job job = label.job();
        StoredJob.Timeout mark = entry.timeout()
                .orElseThrow(() -> RequeueCheck.refusal(
                        job, "has not timed out, and keeps its remaining time; resume it without --time"));
        Optional<SlurmJob> successor = successorOf(entry);
        if (successor.isPresent()) {
            throw RequeueCheck.refusal(
                    job, "already waits to continue as job " + successor.get().id());
        }
        Optional<SlurmJob> former = context.slurm()
                .job(job.slurmId())
                .filter(found -> !found.isOver() && StoredSlurmJobs.isRecordOf(job, found));
        List<String> options = new ArrayList<>(mark.request());
        options.add("--time=" + (action.minutes() == 0 ? mark.limitMinutes() : action.minutes()));
        former.ifPresent(found -> options.add("--dependency=afterany:" + found.handle()));
        List<String> variables = new ArrayList<>(List.of(Adoptions.VARIABLE + "=" + job.id()));
        if (action.acceptsChangedFiles()) {
            variables.add(Adoptions.FORCE_VARIABLE + "=1");
        }
        if (mark.wasRequested()) {
            variables.add(TimeWish.TIMEOUT.variable() + "=" + TimeWish.STORE);
        }
        String id = context.slurm().submitAs(label.user().uid(), label.user().gid(), variables, options);
        context.moves().storage().relabel(entry, label.withTimeout(List.of(mark.withSuccessor(id))));
        return id;
    }
}
