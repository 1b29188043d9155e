package org.fulcrum.runtime.node.jobs;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGHUP;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGINT;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGQUIT;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGTERM;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Jobs;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.job.move.JobStorage;
import org.fulcrum.runtime.job.store.JobStore;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.node.membership.Visibility;
import org.fulcrum.runtime.node.requeue.StoredSlurmJobs;
import org.fulcrum.runtime.node.slurm.AwayUsage;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Role;
import org.fulcrum.runtime.security.SealKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the jobs in the checkpoint directory, and carries out orders for them after checking the rights. Thread-safe.
 *
 * @param targets chooses among all open nodes, including this one
 */
record StoredJobs(
        String self,
        Optional<JobStore> store,
        JobMoves moves,
        SiteJobs site,
        JobTargets targets,
        JobEvents events,
        IntFunction<String> userNames,
        StoredSlurmJobs slurm) {

    /** A stored job cannot handle a signal. So only the signals count that ask a program to end. */
    private static final Set<Integer> ENDING_SIGNALS = Set.of(SIGHUP, SIGINT, SIGQUIT, SIGKILL, SIGTERM);

    private static final JobStorage.ResumeOptions FIRST_RESUME =
            new JobStorage.ResumeOptions(true, false, MoveCause.PLACEMENT);
    private static final int MAX_PROBLEMS = 20;
    private static final Logger LOG = LoggerFactory.getLogger(StoredJobs.class);

    /**
     * Returns the entries of one job, or all entries if the id is empty. Throws if an unreadable entry may hide that
     * one job.
     */
    List<StoreEntry> entries(String id) throws OperatorException {
        try {
            List<StoreEntry> entries = store.isEmpty() ? List.of() : store.get().list(id);
            if (!id.isEmpty()
                    && entries.stream()
                            .noneMatch(entry -> entry.isCheckpoint()
                                    || entry.isJob() && entry.label().isPresent())) {
                StoreEntry.requireReadable(entries);
            }
            return entries;
        } catch (IOException e) {
            throw new OperatorException(Obstacle.STORAGE.code(), Failures.describe(e));
        }
    }

    List<JobRow> rows(String id, Visibility view) throws OperatorException {
        List<StoreEntry> entries = entries(id);
        return Stream.concat(
                        rowsOf(entries.stream().filter(StoreEntry::isJob).toList(), view).stream(),
                        entries.stream()
                                .filter(StoreEntry::isCheckpoint)
                                .map(entry -> rowOfCheckpoint(entry, view))
                                .filter(row -> view.seesProgramsOf(row.uid())))
                .toList();
    }

    /** This row counts only if the job's home does not answer. */
    private static JobRow rowOfCheckpoint(StoreEntry entry, Visibility view) {
        StoredJob label = entry.label().orElseThrow();
        Job job = label.job();
        String home = entry.lease().orElseThrow().node();
        return new JobRow(
                job.id(),
                JobListing.name(job, view),
                JobRow.UNREACHABLE,
                home,
                job.user(),
                job.uid(),
                view.command(job.uid(), job.command()),
                job.epoch(),
                0,
                List.of(),
                JobListing.time(job.startedMillis()),
                null,
                null,
                "its home " + home + " does not answer; the job restarts if its lease ends",
                List.of(),
                null,
                null,
                null,
                List.of(),
                new JobRow.Checkpoint(JobListing.time(label.storedMillis()), label.fileBytes()));
    }

    List<JobRow> rowsOf(List<StoreEntry> jobs, Visibility view) {
        List<String> present = jobs.isEmpty() ? List.of() : site.storingNodes();
        Function<Job, String> waits = slurmJobs(jobs).isEmpty() ? _ -> "" : slurm.descriptions();
        return jobs.stream()
                .map(entry -> row(entry, present, waits, view))
                .filter(row -> view.seesProgramsOf(row.uid()))
                .toList();
    }

    static List<Job> slurmJobs(List<StoreEntry> entries) {
        return entries.stream()
                .filter(StoreEntry::isJob)
                .flatMap(entry -> entry.label().stream())
                .map(StoredJob::job)
                .filter(Job::isOfSlurm)
                .toList();
    }

    private JobRow row(StoreEntry entry, List<String> present, Function<Job, String> waits, Visibility view) {
        int uid = entry.user().uid();
        Job job = entry.label()
                .map(label -> label.job().atNextHome())
                .orElseGet(() -> new Job(
                        entry.jobId(), "", "", uid, userNames.apply(uid), entry.changedMillis(), 0, 0, 0, 0, ""));
        ImageLease lease = entry.lease().orElseThrow();
        boolean isInDoubt = lease.stage() == ImageLease.Stage.RESUMED && !present.contains(lease.node());
        JobRow.Stored image = new JobRow.Stored(
                JobListing.time(storedMillis(entry)),
                entry.label().map(StoredJob::node).orElse(""),
                entry.label().map(StoredJob::fileBytes).orElse(0L),
                entry.label().filter(StoredJob::resumesAutomatically).isPresent(),
                isInDoubt || present.contains(lease.node()) ? lease.node() : "");
        String detail;
        if (isInDoubt) {
            detail = lease.node() + " may have resumed it, and does not answer";
        } else if (entry.label().isEmpty()) {
            detail = "it cannot resume, because " + entry.problem();
        } else {
            detail = !image.resumingOn().isEmpty()
                    ? "it is resuming on " + image.resumingOn()
                    : job.isOfSlurm()
                            ? waits.apply(job)
                            : hasRestartedTooOften(entry)
                                    ? "it has restarted " + StoredJob.Checkpoint.MAX_RESTARTS
                                            + " times from the same checkpoint, and waits for `fulcrum resume`"
                                    : "";
        }
        return new JobRow(
                job.id(),
                JobListing.name(job, view),
                isInDoubt ? JobRow.IN_DOUBT : JobRow.STORED,
                "",
                job.user(),
                uid,
                view.command(uid, job.command()),
                job.epoch(),
                0,
                List.of(),
                JobListing.time(job.startedMillis()),
                null,
                null,
                detail,
                List.of(),
                job.isOfSlurm() ? new JobRow.Slurm(job.slurmId(), AwayUsage.NONE) : null,
                null,
                image,
                JobRow.partsOf(job),
                null);
    }

    private static boolean hasRestartedTooOften(StoreEntry entry) {
        return entry.label()
                .filter(label -> !label.checkpoint().isEmpty() && !label.resumesAutomatically())
                .isPresent();
    }

    static long storedMillis(StoreEntry entry) {
        return entry.label().map(StoredJob::storedMillis).orElse(entry.changedMillis());
    }

    static boolean isOverdue(StoreEntry entry) {
        return entry.isJob() && System.currentTimeMillis() - storedMillis(entry) >= Jobs.OVERDUE_AGE.toMillis();
    }

    /** Returns the latest image of a job that the caller controls. */
    private StoreEntry controlledEntry(String id, Caller caller) throws OperatorException {
        if (store.isEmpty()) {
            throw new OperatorException(
                    Obstacle.STORAGE.code(),
                    self + " has no checkpoint.directory; an administrator must set it on all nodes");
        }
        StoreEntry entry = (id.isEmpty() ? List.<StoreEntry>of() : entries(id))
                .stream()
                        .filter(StoreEntry::isJob)
                        .max(Comparator.comparingLong(found ->
                                found.label().map(label -> label.job().epoch()).orElse(0L)))
                        .orElseThrow(() -> new OperatorException(
                                "not-stored", "job " + id + " is not stored; see `fulcrum jobs`"));
        caller.requireControlOf("job " + id, entry.user().uid());
        return entry;
    }

    MoveResult resume(JobRequest.Resume request, Caller caller) throws OperatorException {
        StoreEntry entry = controlledEntry(request.job(), caller);
        Optional<StoredJob> ofSlurm = entry.label().filter(label -> label.job().isOfSlurm());
        if (ofSlurm.isPresent()) {
            if (!request.to().equals(JobMover.BEST)) {
                throw new OperatorException(
                        Obstacle.SLURM.code(),
                        "Slurm chooses the node of job " + request.job() + "; resume it without a node");
            }
            return slurm.resume(ofSlurm.get().job(), ofSlurm.get().memoryBytes(), request.acceptsChangedFiles());
        }
        if (request.to().equals(self)) {
            return resumeHere(entry, request, caller);
        }
        if (request.to().equals(JobMover.BEST)) {
            return resumeOnBest(entry, request, caller, _ -> true);
        }
        if (site.nodes().stream().noneMatch(row -> row.name().equals(request.to()))) {
            throw new OperatorException("unknown-node", request.to() + " is no node of this site; see `fulcrum nodes`");
        }
        return ask(request.to(), request, caller);
    }

    /** Resumes a new protected job without an event. After a failure, the job waits for room like any stored job. */
    void resumeNewJob(String id) {
        try {
            MoveResult result = moves.storage().resume(controlledEntry(id, Caller.runtimeOf(self)), FIRST_RESUME);
            LOG.debug("the new protected job {} {}", id, result.describe());
        } catch (OperatorException e) {
            LOG.debug("the new protected job {} stays stored", id, e);
        }
    }

    /**
     * Resumes a job that Slurm has started on this node. The first resume of a protected job is an event only if it
     * fails.
     */
    MoveResult resumeInAllocation(String id, boolean acceptsChangedFiles) throws OperatorException {
        Caller runtime = Caller.runtimeOf(self);
        StoreEntry entry = controlledEntry(id, runtime);
        Optional<Job> starting = entry.label().map(StoredJob::job).filter(job -> job.isProtected() && job.epoch() == 1);
        if (starting.isEmpty()) {
            return resumeHere(entry, new JobRequest.Resume(id, self, acceptsChangedFiles, false), runtime);
        }
        MoveResult result = moves.storage().resume(entry, FIRST_RESUME);
        if (!result.succeeded()) {
            events.resumeEnded(starting.get().atNextHome(), self, result, "");
        }
        return result;
    }

    private MoveResult resumeHere(StoreEntry entry, JobRequest.Resume request, Caller caller) throws OperatorException {
        // The lease does not know a directory that somebody has restored from a copy.
        long epoch = entry.label().map(label -> label.job().epoch()).orElse(Long.MAX_VALUE);
        // The last home of a checkpoint is usually dead, and must not delay the restart.
        JobSurvey homes =
                entry.label().filter(label -> !label.checkpoint().isEmpty()).isPresent()
                        ? site.surveyPresent(entry.jobId(), Caller.runtimeOf(self))
                        : site.survey(entry.jobId(), Caller.runtimeOf(self));
        if (homes.rows().stream().anyMatch(row -> lastEpochOnNode(row) > epoch)) {
            throw new OperatorException(
                    "not-stored", "job " + entry.jobId() + " has already continued from this image");
        }
        boolean isAutomatic = caller.name().equals(Caller.RUNTIME);
        MoveResult result = moves.storage()
                .resume(
                        entry,
                        new JobStorage.ResumeOptions(
                                request.acceptsChangedFiles(),
                                request.allowsCpuMismatch(),
                                isAutomatic ? MoveCause.DRAIN : MoveCause.ORDER));
        entry.label()
                .ifPresent(label -> events.resumeEnded(
                        label.job().atNextHome(), self, result, isAutomatic ? "" : caller.toString()));
        return result;
    }

    /** Returns the last epoch in which a row proves that its job has had a home; 0 if it proves none. */
    private static long lastEpochOnNode(JobRow row) {
        boolean isOnlyArriving = row.processes().isEmpty()
                && (row.state().equals(JobRow.MOVING) || row.state().equals(JobRow.IN_DOUBT));
        if (row.stored() != null || isOnlyArriving) {
            return 0;
        }
        return row.state().equals(JobRow.UNREACHABLE) ? row.epoch() - 1 : row.epoch();
    }

    /** Asks the best nodes one after the other, as long as the refusals depend on the node. */
    MoveResult resumeOnBest(StoreEntry entry, JobRequest.Resume request, Caller caller, Predicate<String> isAllowed)
            throws OperatorException {
        JobSize size = new JobSize(entry.label().map(StoredJob::memoryBytes).orElse(0L), 1, 0);
        MoveResult result = new MoveResult.Refused(
                List.of(Reason.blocker("no-node", "no node of this site accepts jobs now; see `fulcrum nodes`")));
        Set<String> tried = new HashSet<>();
        do {
            Optional<String> node = targets.choose(entry.jobId(), size, isAllowed.and(name -> !tried.contains(name)));
            if (node.isEmpty()) {
                break;
            }
            tried.add(node.get());
            result = ask(node.get(), request, caller);
            if (!result.succeeded()) {
                targets.cancel(entry.jobId());
            }
        } while (tried.size() < JobMover.MAX_TARGETS
                && result instanceof MoveResult.Refused(List<Reason> reasons)
                && JobMover.dependOnTarget(reasons));
        return result;
    }

    private MoveResult ask(String node, JobRequest.Resume request, Caller caller) throws OperatorException {
        return Answers.await(site.membership()
                .controlPlane()
                .requests()
                .moveJob(
                        node,
                        new JobRequest.Resume(
                                request.job(), node, request.acceptsChangedFiles(), request.allowsCpuMismatch()),
                        caller));
    }

    /** Returns the name of this node. */
    String cancelResume(String id, Caller caller) throws OperatorException {
        moves.storage()
                .cancelResume(
                        controlledEntry(id, caller).jobId(),
                        caller.toString(),
                        caller.role().includes(Role.OPERATOR));
        return self;
    }

    /** Returns the number of ended jobs. */
    int kill(JobRequest.KillStored request, Caller caller) throws OperatorException {
        StoreEntry entry = controlledEntry(request.job(), caller);
        if (request.signal() == 0) {
            return 1;
        }
        if (!ENDING_SIGNALS.contains(request.signal())) {
            throw new OperatorException(
                    JobRow.STORED,
                    "job " + request.job()
                            + " is stored, so it cannot take this signal; resume it first, or end it with TERM or KILL");
        }
        moves.storage().end(entry, request.signal());
        entry.label().ifPresent(label -> events.killedInStorage(label.job().atNextHome(), request.signal(), caller));
        slurmJobs(List.of(entry)).forEach(slurm::cancel);
        return 1;
    }

    /** Decides about a job that an absent node may have resumed. Returns where the job was. */
    String resolve(JobRequest.Resolve request, Caller caller) throws OperatorException {
        StoreEntry entry = entries(request.job()).stream()
                .filter(found -> found.isJob() && found.jobId().equals(request.job()))
                .filter(found -> found.lease()
                        .filter(lease -> lease.stage() == ImageLease.Stage.RESUMED
                                && !site.storingNodes().contains(lease.node()))
                        .isPresent())
                .findFirst()
                .orElseThrow(() ->
                        new OperatorException("not-in-doubt", "job " + request.job() + " is not in doubt on " + self));
        moves.storage().release(entry);
        if (request.resumes()) {
            entry.label()
                    .ifPresent(label -> events.resolved(
                            new JobMoves.OpenMove(label.job().atNextHome(), Job.STORAGE, Optional.empty()),
                            true,
                            caller));
        } else {
            int unusedCount = kill(new JobRequest.KillStored(request.job(), SIGKILL), caller);
        }
        return Job.STORAGE;
    }

    StoreReport check(boolean reseals) {
        if (store.isEmpty()) {
            return new StoreReport(self, "", "", List.of(), 0, 0, 0, List.of());
        }
        List<String> problems =
                new ArrayList<>((reseals ? store.get().problem() : store.get().writeProblem())
                        .stream().toList());
        String directory = store.get().directory().toString();
        try {
            if (reseals) {
                problems.addAll(moves.storage().tidy(store.get().list("")));
            }
            SealKeys keys = store.get().keys();
            List<StoreEntry> entries = store.get().list("");
            List<StoreEntry> jobs = entries.stream().filter(StoreEntry::isJob).toList();
            entries.stream()
                    .filter(entry -> entry.isUnreadable()
                            || entry.isJob() && entry.label().isEmpty())
                    .limit(MAX_PROBLEMS)
                    .forEach(entry -> problems.add(entry.describeProblem()));
            long unsealed = entries.stream()
                    .filter(entry -> keys.retiring()
                            .filter(key -> key.id().equals(entry.keyId()))
                            .isPresent())
                    .count();
            return new StoreReport(
                    self,
                    directory,
                    keys.fingerprint(),
                    problems,
                    jobs.size(),
                    (int) unsealed,
                    (int) jobs.stream().filter(StoredJobs::isOverdue).count(),
                    store.get().leaseWarning().stream().toList());
        } catch (IOException e) {
            return new StoreReport(
                    self,
                    directory,
                    "",
                    problems.isEmpty() ? List.of(Failures.describe(e)) : problems,
                    0,
                    0,
                    0,
                    List.of());
        }
    }
}
