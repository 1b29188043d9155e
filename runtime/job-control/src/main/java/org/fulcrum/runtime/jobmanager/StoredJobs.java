package org.fulcrum.runtime.jobmanager;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGHUP;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGINT;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGQUIT;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGTERM;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.operator.Jobs;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.jobmanager.survey.JobRow;
import org.fulcrum.runtime.lifecycle.ports.JobPorts;
import org.fulcrum.runtime.member.membership.Visibility;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Role;
import org.fulcrum.runtime.slurm.node.AwayUsage;
import org.fulcrum.runtime.slurm.requeue.Adoptions;
import org.fulcrum.runtime.slurm.requeue.StoredSlurmJobs;

/**
 * Lists the jobs in the checkpoint directory, and carries out orders for them after checking the rights. Thread-safe.
 */
record StoredJobs(JobPorts ports, ImageSteps images, IntFunction<String> userNames, StoredSlurmJobs slurm) {
    /** A stored job cannot handle a signal. So only the signals count that ask a program to end. */
    private static final Set<Integer> ENDING_SIGNALS = Set.of(SIGHUP, SIGINT, SIGQUIT, SIGKILL, SIGTERM);

    List<JobRow> rows(String id, Visibility view) throws OperatorException {
        List<StoreEntry> entries = images.entries(id);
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
                new JobRow.Checkpoint(JobListing.time(label.storedMillis()), label.wholeFileBytes()));
    }

    List<JobRow> rowsOf(List<StoreEntry> jobs, Visibility view) {
        List<String> present = jobs.isEmpty() ? List.of() : ports.site().storingNodes();
        Function<StoredJob, String> waits = slurmJobs(jobs).isEmpty() ? _ -> "" : slurm.descriptions();
        return jobs.stream()
                .map(entry -> row(entry, present, waits, view))
                .filter(row -> view.seesProgramsOf(row.uid()))
                .toList();
    }

    private static List<Job> slurmJobs(List<StoreEntry> entries) {
        return entries.stream()
                .filter(StoreEntry::isJob)
                .flatMap(entry -> entry.label().stream())
                .map(StoredJob::job)
                .filter(Job::isOfSlurm)
                .toList();
    }

    private JobRow row(StoreEntry entry, List<String> present, Function<StoredJob, String> waits, Visibility view) {
        int uid = entry.user().uid();
        Job job = entry.label()
                .map(label -> label.job().atNextHome())
                .orElseGet(() -> new Job(
                        entry.jobId(), "", "", uid, userNames.apply(uid), entry.changedMillis(), 0, 0, 0, 0, ""));
        ImageLease lease = entry.lease().orElseThrow();
        boolean isInDoubt = lease.stage() == ImageLease.Stage.RESUMED && !present.contains(lease.node());
        boolean isCancelled = entry.isCancelled() && !isInDoubt;
        Optional<StoredJob.Timeout> timeout = entry.timeout();
        JobRow.Stored image = new JobRow.Stored(
                JobListing.time(storedMillis(entry)),
                entry.label().map(StoredJob::node).orElse(""),
                entry.label().map(StoredJob::wholeFileBytes).orElse(0L),
                entry.label().filter(StoredJob::resumesAutomatically).isPresent() && !isCancelled,
                isInDoubt || present.contains(lease.node()) ? lease.node() : "",
                timeout.map(mark -> JobListing.time(mark.expiresMillis())).orElse(null));
        String detail;
        if (isInDoubt) {
            detail = lease.node() + " may have resumed it, and does not answer";
        } else if (isCancelled) {
            detail = "it was cancelled in Slurm; until "
                    + Instant.ofEpochMilli(entry.changedMillis())
                            .plus(StoreEntry.CANCELLED_AGE)
                            .truncatedTo(ChronoUnit.SECONDS)
                    + ", " + Adoptions.advice(job);
        } else if (entry.label().isEmpty()) {
            detail = "it cannot resume, because " + entry.problem();
        } else {
            detail = !image.resumingOn().isEmpty()
                    ? "it is resuming on " + image.resumingOn()
                    : job.isOfSlurm()
                            ? waits.apply(entry.label().get())
                            : hasRestartedTooOften(entry)
                                    ? "it has restarted " + StoredJob.Checkpoint.MAX_RESTARTS
                                            + " times from the same checkpoint, and waits for `fulcrum resume`"
                                    : "";
        }
        return new JobRow(
                job.id(),
                JobListing.name(job, view),
                isInDoubt ? JobRow.IN_DOUBT : isCancelled ? JobRow.ENDED : JobRow.STORED,
                "",
                job.user(),
                uid,
                view.command(uid, job.command()),
                job.epoch(),
                0,
                List.of(),
                JobListing.time(job.startedMillis()),
                isCancelled ? JobListing.time(entry.changedMillis()) : null,
                isCancelled ? 128 + SIGTERM : null,
                detail,
                List.of(),
                job.isOfSlurm()
                        ? new JobRow.Slurm(
                                job.slurmId(),
                                AwayUsage.NONE,
                                timeout.map(StoredJob.Timeout::handle).orElse(null),
                                null)
                        : null,
                null,
                image,
                JobRow.partsOf(
                        job,
                        entry.label().filter(label -> !label.parts().isEmpty()).isPresent()
                                ? JobRow.STORED
                                : JobRow.UNREACHABLE),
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

    static boolean isOverdue(StoreEntry entry, long nowMillis) {
        return entry.isJob() && nowMillis - storedMillis(entry) >= Jobs.OVERDUE_AGE.toMillis();
    }

    MoveResult resume(String id, JobAction.Resume action, Caller caller) throws OperatorException {
        StoreEntry entry = images.controlledEntry(id, caller);
        if (entry.isCancelled()) {
            throw new OperatorException(
                    "not-stored",
                    "job " + id + " was cancelled in Slurm; "
                            + Adoptions.advice(entry.label().orElseThrow().job()));
        }
        Optional<StoredJob> ofSlurm = entry.label().filter(label -> label.job().isOfSlurm());
        if (ofSlurm.isPresent()) {
            if (!(action.to() instanceof Destination.Best)) {
                throw new OperatorException(
                        Obstacle.SLURM.code(), "Slurm chooses the node of job " + id + "; resume it without a node");
            }
            return slurm.resume(entry, action.options().acceptsChangedFiles());
        }
        String node = action.to().word();
        if (node.equals(ports.self())) {
            return images.resumeHere(entry, action.options(), caller);
        }
        if (action.to() instanceof Destination.Best) {
            return images.resumeOnBest(entry, action.options(), caller, _ -> true);
        }
        if (!ports.site().contains(node)) {
            throw new OperatorException("unknown-node", node + " is no node of this site; see `fulcrum nodes`");
        }
        return images.ask(node, id, action.options(), caller);
    }

    /** Returns the id of the new Slurm job. */
    String resubmit(String id, JobAction.Resubmit action, Caller caller) throws OperatorException {
        StoreEntry entry = images.controlledEntry(id, caller);
        if (slurmJobs(List.of(entry)).isEmpty()) {
            throw new OperatorException(
                    Obstacle.SLURM.code(), "job " + id + " is no Slurm job; resume it without --time");
        }
        return slurm.resubmit(entry, action);
    }

    /** Returns the name of this node. */
    String cancelResume(String id, Caller caller) throws OperatorException {
        ports.moves()
                .storage()
                .cancelResume(
                        images.controlledEntry(id, caller).jobId(),
                        caller.toString(),
                        caller.role().includes(Role.OPERATOR));
        return ports.self();
    }

    /** Returns the number of ended jobs. */
    int kill(String id, int signal, Caller caller) throws OperatorException {
        StoreEntry entry = images.controlledEntry(id, caller);
        if (signal == 0) {
            return 1;
        }
        if (!ENDING_SIGNALS.contains(signal)) {
            throw new OperatorException(
                    JobRow.STORED,
                    "job " + id
                            + " is stored, so it cannot take this signal; resume it first, or end it with TERM or KILL");
        }
        images.end(entry, signal, caller);
        if (!slurmJobs(List.of(entry)).isEmpty()) {
            slurm.cancel(entry);
        }
        return 1;
    }

    /** Decides about a job that an absent node may have resumed. Returns where the job was. */
    String resolve(JobRequest.Resolve request, Caller caller) throws OperatorException {
        StoreEntry entry = images.entries(request.job()).stream()
                .filter(found -> found.isJob() && found.jobId().equals(request.job()))
                .filter(found -> found.lease()
                        .filter(lease -> lease.stage() == ImageLease.Stage.RESUMED
                                && !ports.site().storingNodes().contains(lease.node()))
                        .isPresent())
                .findFirst()
                .orElseThrow(() -> new OperatorException(
                        "not-in-doubt", "job " + request.job() + " is not in doubt on " + ports.self()));
        ports.moves().storage().release(entry);
        if (request.resumes()) {
            entry.label()
                    .ifPresent(label -> images.events()
                            .resolved(
                                    new JobMoves.OpenMove(label.job().atNextHome(), Job.STORAGE, Optional.empty()),
                                    true,
                                    caller));
        } else {
            int unusedCount = kill(request.job(), SIGKILL, caller);
        }
        return Job.STORAGE;
    }
}
