package org.fulcrum.runtime.jobmanager;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JobOptions;
import org.fulcrum.runtime.api.request.PartStep;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.move.JobStorage;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.lifecycle.JobSize;
import org.fulcrum.runtime.lifecycle.ports.JobPorts;
import org.fulcrum.runtime.lifecycle.ports.StoredImages;
import org.fulcrum.runtime.lifecycle.rules.PartPlacement;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.security.Caller;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the images of stored jobs, and resumes or ends them. Thread-safe.
 *
 * @param targets chooses among all open nodes, including this one
 */
record ImageSteps(JobPorts ports, JobTargets targets, JobEvents events) implements StoredImages {
    private static final Logger LOG = LoggerFactory.getLogger(ImageSteps.class);

    private static final JobStorage.ResumeOptions FIRST_RESUME =
            new JobStorage.ResumeOptions(true, false, MoveCause.PLACEMENT);

    @Override
    public List<StoreEntry> entries(String id) throws OperatorException {
        try {
            List<StoreEntry> entries =
                    ports.store().isEmpty() ? List.of() : ports.store().get().list(id);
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

    /** Returns the latest image of a job that the caller controls. */
    StoreEntry controlledEntry(String id, Caller caller) throws OperatorException {
        if (ports.store().isEmpty()) {
            throw new OperatorException(
                    Obstacle.STORAGE.code(),
                    ports.self() + " has no checkpoint.directory; an administrator must set it on all nodes");
        }
        StoreEntry entry = (id.isEmpty() ? List.<StoreEntry>of() : entries(id))
                .stream()
                        .filter(StoreEntry::isJob)
                        .max(StoreEntry.BY_EPOCH)
                        .orElseThrow(() -> new OperatorException(
                                "not-stored", "job " + id + " is not stored; see `fulcrum jobs`"));
        caller.requireControlOf("job " + id, entry.user().uid());
        return entry;
    }

    /** Resumes a new protected job without an event. After a failure, the job waits for room like any stored job. */
    void resumeNewJob(String id) {
        try {
            MoveResult result =
                    ports.engine().resume(controlledEntry(id, Caller.runtimeOf(ports.self())), FIRST_RESUME);
            LOG.debug("the new protected job {} {}", id, result.describe());
        } catch (OperatorException e) {
            LOG.debug("the new protected job {} stays stored", id, e);
        }
    }

    /** The first resume of a protected job is an event only if it fails. */
    @Override
    public MoveResult resumeInAllocation(String id, boolean acceptsChangedFiles, List<String> nodes)
            throws OperatorException {
        Caller runtime = Caller.runtimeOf(ports.self());
        StoreEntry entry = controlledEntry(id, runtime);
        Optional<Job> starting = entry.label().map(StoredJob::job).filter(Job::awaitsFirstGuard);
        if (starting.isEmpty()) {
            return resumeHere(
                    entry,
                    JobOptions.NONE.withChangedFilesAccepted(acceptsChangedFiles),
                    runtime,
                    _ -> nodes.stream().skip(1).map(List::of).toList());
        }
        MoveResult result = ports.engine().resume(entry, FIRST_RESUME);
        if (!result.succeeded()) {
            events.resumeEnded(starting.get().atNextHome(), ports.self(), result, "");
        }
        return result;
    }

    MoveResult resumeHere(StoreEntry entry, JobOptions options, Caller caller) throws OperatorException {
        return resumeHere(entry, options, caller, this::placeParts);
    }

    private List<List<String>> placeParts(StoredJob label) {
        return PartPlacement.of(
                ports.self(),
                label.memoryBytes(),
                label.parts().stream()
                        .map(part -> new PartPlacement.Need(part.node(), part.memoryBytes()))
                        .toList(),
                ports.site().openNodes().stream()
                        .filter(node -> !node.isSilent())
                        .map(node -> new PartPlacement.Room(
                                node.name(),
                                node.reading().demand() / node.reading().cpuCount(),
                                node.reading().memoryAvailableBytes()))
                        .toList());
    }

    private MoveResult resumeHere(
            StoreEntry entry, JobOptions options, Caller caller, Function<StoredJob, List<List<String>>> partNodes)
            throws OperatorException {
        // The lease does not know a directory that somebody has restored from a copy.
        long epoch = entry.label().map(label -> label.job().epoch()).orElse(Long.MAX_VALUE);
        // The last home of a checkpoint is usually dead, and must not delay the restart.
        boolean isCheckpoint =
                entry.label().filter(label -> !label.checkpoint().isEmpty()).isPresent();
        if (ports.site().lastEpoch(entry.jobId(), isCheckpoint) > epoch) {
            throw new OperatorException(
                    "not-stored", "job " + entry.jobId() + " has already continued from this image");
        }
        boolean isAutomatic = caller.name().equals(Caller.RUNTIME);
        MoveResult result = ports.engine()
                .resume(
                        entry,
                        new JobStorage.ResumeOptions(
                                options.acceptsChangedFiles(),
                                options.allowsCpuMismatch(),
                                isAutomatic ? MoveCause.DRAIN : MoveCause.ORDER,
                                entry.label()
                                        .filter(label -> !label.parts().isEmpty())
                                        .map(partNodes)
                                        .orElse(List.of())));
        entry.label()
                .ifPresent(label -> events.resumeEnded(
                        label.job().atNextHome(), ports.self(), result, isAutomatic ? "" : caller.toString()));
        return result;
    }

    /** Asks the best nodes one after the other, as long as the refusals depend on the node. */
    MoveResult resumeOnBest(StoreEntry entry, JobOptions options, Caller caller, Predicate<String> isAllowed)
            throws OperatorException {
        JobSize size = new JobSize(entry.label().map(StoredJob::memoryBytes).orElse(0L), 1, 0);
        return targets.<MoveResult>search(
                        entry.jobId(),
                        size,
                        isAllowed,
                        node -> ask(node, entry.jobId(), options, caller),
                        MoveResult::succeeded,
                        (result, _) -> result instanceof MoveResult.Refused(List<Reason> reasons)
                                && JobMover.dependOnTarget(reasons))
                .orElse(new MoveResult.Refused(List.of(
                        Reason.blocker("no-node", "no node of this site accepts jobs now; see `fulcrum nodes`"))));
    }

    MoveResult ask(String node, String id, JobOptions options, Caller caller) throws OperatorException {
        return Answers.await(ports.site()
                .order(node, PartStep.ofStored(id, new JobAction.Resume(new Destination.Node(node), options)), caller));
    }

    @Override
    public void end(String id, int signal) throws OperatorException {
        Caller runtime = Caller.runtimeOf(ports.self());
        end(controlledEntry(id, runtime), signal, runtime);
    }

    void end(StoreEntry entry, int signal, Caller caller) throws OperatorException {
        ports.moves().storage().end(entry, signal);
        entry.label().ifPresent(label -> events.killedInStorage(label.job().atNextHome(), signal, caller));
    }
}
