package org.fulcrum.runtime.job.service;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.barrier.CheckpointLeader;
import org.fulcrum.runtime.job.barrier.NodeBarrierPorts;
import org.fulcrum.runtime.job.barrier.PartLinks;
import org.fulcrum.runtime.job.move.CheckpointDestination;
import org.fulcrum.runtime.job.move.Handovers;
import org.fulcrum.runtime.job.move.JobCheckpoints;
import org.fulcrum.runtime.job.move.JobContext;
import org.fulcrum.runtime.job.move.JobMove;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.job.move.JobPreflight;
import org.fulcrum.runtime.job.move.JobProtection;
import org.fulcrum.runtime.job.move.MoveOutcome;
import org.fulcrum.runtime.job.protection.Guard;
import org.fulcrum.runtime.job.protection.GuardRecord;
import org.fulcrum.runtime.job.protection.RemovedFiles;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.job.records.MoveRecords;
import org.fulcrum.runtime.job.store.CheckpointPeers;
import org.fulcrum.runtime.job.store.ImageDirectory;
import org.fulcrum.runtime.job.store.RolledBackFiles;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.move.steps.MoveProgress;
import org.fulcrum.runtime.security.SealKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The checkpoints of protected jobs, as a real node handles them. */
record NodeCheckpoints(JobContext context, Handovers handovers, MoveRecords records) implements JobCheckpoints {
    private static final Logger LOG = LoggerFactory.getLogger(NodeCheckpoints.class);
    private static final Duration ROLLED_BACK_LIFETIME = Duration.ofDays(7);
    private static final JobMoves.Options OPTIONS =
            new JobMoves.Options(false, false, MoveTiming.DEFAULT, MoveCause.ORDER);

    @Override
    public MoveResult take(Job job) {
        return withGuard(job, guard -> {
            if (!job.hasPeers()) {
                return write(job, guard, CheckpointPeers.NONE);
            }
            try (CheckpointLeader peers =
                    new CheckpointLeader(new NodeBarrierPorts(context), job, CheckpointDestination.homeOf(guard))) {
                return write(job, guard, peers);
            }
        });
    }

    @Override
    public MoveResult join(Job part, CheckpointPeers peers) {
        return withGuard(part, guard -> write(part, guard, peers));
    }

    @Override
    public MoveResult guardFurtherParts(Job first, boolean isLate) {
        return PartLinks.guardFurtherParts(new NodeBarrierPorts(context), first, isLate);
    }

    private interface Checkpoint {
        MoveResult write(GuardRecord guard) throws IOException, OperatorException;
    }

    private MoveResult withGuard(Job job, Checkpoint checkpoint) {
        try {
            Optional<GuardRecord> guard = context.guards().recordOf(job);
            return guard.isPresent()
                    ? checkpoint.write(guard.get())
                    : refused(
                            Obstacle.UNPROTECTED,
                            "job " + job.label() + " is not protected; start it with `fulcrum run --protect`");
        } catch (IOException | OperatorException | RuntimeException e) {
            LOG.debug("a checkpoint of job {} has failed", job.id(), e);
            return new MoveResult.Refused(List.of(JobRefused.reasonOf(e, Obstacle.STORAGE)));
        }
    }

    private static MoveResult refused(Obstacle kind, String text) {
        return new MoveResult.Refused(List.of(kind.blocker(text)));
    }

    private MoveResult write(Job job, GuardRecord guard, CheckpointPeers peers) throws IOException, OperatorException {
        MoveProgress progress = new MoveProgress(
                0,
                new ProcessKey(context.self(), job.firstPid()),
                context.self(),
                Job.CHECKPOINT,
                "",
                context.activities().complete(OPTIONS.timing()),
                () -> {});
        try (CheckpointDestination destination = new CheckpointDestination(context, job, guard, peers);
                JobPreflight preflight = new JobPreflight(context, job, OPTIONS, Optional.of(destination))) {
            JobMove move = new JobMove(context, handovers, job, destination, preflight, progress);
            MoveResult result = move.perform(_ -> {});
            if (destination.moveId().isPresent()) {
                records.remove(destination.moveId().get());
            }
            if (result.succeeded()) {
                long bytes = destination.complete();
                records.noteCheckpointScratch(job, move.nodeScratch());
                MoveCost cost = progress.cost();
                return new MoveResult.Moved(
                        new MoveCost(cost.from(), cost.to(), bytes, cost.totalMillis(), cost.frozenMillis()),
                        destination.restartWarnings());
            }
            return result;
        }
    }

    @Override
    public Optional<Status> statusOf(Job job) {
        return context.guards().recordOf(job).map(record -> {
            Guard.State state = context.guards().connect(record).state();
            return new Status(
                    state.isProtected(),
                    !state.isProtected() && state.cause().equals(PART_MOVES) ? 0 : record.checkpointMillis(),
                    record.checkpointBytes(),
                    state.isProtected() ? "" : state.cause());
        });
    }

    @Override
    public boolean restarts(Job job) {
        String moveId = records.arrivalOf(job).map(MoveRecord::moveId).orElse("");
        try {
            if (job.position() != 0) {
                return context.store().list(Job.wholeId(job.id())).stream().anyMatch(entry -> restartsPart(entry, job));
            }
            return context.store().list(job.id()).stream()
                    .flatMap(entry -> entry.lease().stream())
                    .noneMatch(lease -> lease.stage() == ImageLease.Stage.WITHDRAWN
                            && lease.move().equals(moveId));
        } catch (IOException silent) {
            return true; // an outage of the storage is the usual cause of such a death
        }
    }

    /** The job may have restarted without this copy, and may have withdrawn a later checkpoint. */
    private static boolean restartsPart(StoreEntry entry, Job part) {
        return entry.isUnreadable()
                || entry.label().stream()
                        .flatMap(label -> label.parts().stream())
                        .map(StoredJob::job)
                        .filter(named -> named.id().equals(part.id()))
                        .anyMatch(named -> named.epoch() > part.epoch()
                                || entry.lease()
                                        .filter(lease -> lease.stage() == ImageLease.Stage.WITHDRAWN)
                                        .isEmpty());
    }

    @Override
    public void withdraw(Job job, String cause) {
        context.guards().of(job).ifPresent(guard -> guard.withdraw(cause));
    }

    @Override
    public void abort(Job job) {
        context.guards().recordOf(job).ifPresent(record -> record.keeper().signal(SIGKILL));
    }

    @Override
    public boolean tendGuards() {
        boolean hasEnded = false;
        for (GuardRecord guard : context.guards().all()) {
            Optional<MoveRecord> arrival =
                    records.get(guard.moveId()).filter(record -> record.state() == JobHandover.RUNNING);
            if (!guard.keeper().isAlive()) {
                hasEnded = true;
                noteCrash(guard);
            }
            if (guard.keeper().isAlive() && !guard.guard().isAlive() && arrival.isPresent()) {
                try {
                    new JobProtection(context, arrival.get()).replaceGuard(guard);
                } catch (IOException | RuntimeException e) {
                    LOG.debug("job {} still waits for a guard", guard.jobId(), e);
                }
            }
        }
        return hasEnded;
    }

    private void noteCrash(GuardRecord guard) {
        try {
            records.noteCrash(guard.moveId(), context.guards().connect(guard).endMillis());
        } catch (IOException e) {
            LOG.debug("the last changes of job {} to its scratch files may count as conflicts", guard.jobId(), e);
        }
    }

    @Override
    public void settle(List<StoreEntry> entries) throws IOException {
        Set<String> settled = new HashSet<>();
        // The entries may be older than a job's arrival, so the directories of the guards are read again.
        for (GuardRecord guard : context.guards().all()) {
            if (!guard.keeper().isAlive()
                    && !guard.guard().isAlive()
                    && records.get(guard.moveId())
                            .filter(record -> !isOver(record))
                            .isEmpty()) {
                context.store().list(Job.wholeId(guard.jobId())).forEach(this::settle);
                records.get(guard.moveId())
                        .filter(arrival -> arrival.job().hasPeers()
                                && records.waitStatus(arrival).isEmpty())
                        .ifPresent(died -> MoveOutcome.removeScratch(context, died));
                noteCrash(guard);
                context.increments().drop(guard.keeper());
                context.guards().remove(guard);
                settled.add(Job.wholeId(guard.jobId()));
            }
        }
        entries.stream().filter(entry -> !settled.contains(entry.jobId())).forEach(this::settle);
    }

    /** The list of jobs must have seen the end, because it asks the lease. */
    private boolean isOver(MoveRecord arrival) {
        return arrival.state().isFinal()
                && !arrival.copy().keeper().isAlive()
                && context.home().runningJobs().stream()
                        .noneMatch(job -> job.id().equals(arrival.job().id())
                                && job.epoch() == arrival.job().epoch());
    }

    /** Returns the move that has brought the job of an entry to this node, if that copy is gone. */
    private Optional<MoveRecord> endedArrival(StoreEntry entry) {
        return entry.lease()
                .flatMap(lease -> records.get(lease.move()))
                .or(() -> entry.label()
                        .map(StoredJob::job)
                        .filter(Job::isProtected)
                        .flatMap(records::arrivalOf))
                .filter(record -> !record.state().isOfOldHome()
                        && record.job().isProtected()
                        && record.job().position() == 0
                        && JobProtection.imageOf(record).equals(entry.name())
                        && isOver(record));
    }

    /** Notes the parts of a checkpoint that have died on this node, and from which no late write can arrive. */
    private void noteEndedParts(StoreEntry entry, StoredJob label) {
        Stream.concat(Stream.of(label), label.parts().stream())
                .flatMap(part -> records.arrivalOf(part.job()).stream())
                .filter(arrival -> !arrival.copy().boot().equals(ProcFs.currentBoot())
                        || context.guards()
                                .ofMove(arrival.moveId())
                                .filter(guard -> context.guards().connect(guard).hasSyncedEnd())
                                .isPresent())
                .forEach(arrival -> change(
                        entry,
                        arrival,
                        directory -> directory
                                .checkpointFiles()
                                .notePartOff(
                                        arrival.job().position(), label.job().epoch())));
    }

    private void settle(StoreEntry entry) {
        entry.label().filter(label -> !label.parts().isEmpty()).ifPresent(label -> noteEndedParts(entry, label));
        MoveRecord arrival = endedArrival(entry).orElse(null);
        if (arrival == null) {
            return;
        }
        Optional<ImageLease> own = entry.lease().filter(lease -> lease.move().equals(arrival.moveId()));
        // The further parts of a job may run until the end of its lease.
        boolean hasRun = arrival.state() == JobHandover.RUNNING
                && arrival.job().firstPid() != 0
                && !arrival.job().hasPeers();
        boolean isUnused =
                own.filter(lease -> lease.stage() == ImageLease.Stage.WITHDRAWN).isPresent();
        boolean hasDied = hasRun && own.filter(ImageLease::expires).isPresent();
        boolean hasRebooted = hasRun
                && !arrival.copy().boot().equals(ProcFs.currentBoot())
                && !entry.hasNodeOff(arrival.job().epoch(), 0);
        if (!isUnused && !hasDied && !hasRebooted) {
            return;
        }
        change(entry, arrival, directory -> {
            if (hasRebooted && !isUnused) {
                directory.checkpointFiles().noteNodeOff(arrival.job().epoch(), 0);
            }
            if (isUnused) {
                directory.checkpointFiles().removeAll();
            } else if (hasDied) {
                boolean unusedStored = expire(entry, directory);
                MoveOutcome.removeScratch(context, arrival);
            }
        });
    }

    private void change(StoreEntry entry, MoveRecord arrival, Consumer<ImageDirectory> work) {
        try (UserAgent agent = context.agentOf(arrival.user(), 0)) {
            work.accept(context.store().open(agent, entry.name()));
        } catch (IOException | RuntimeException e) {
            LOG.warn(
                    LogEvent.FILE_ERROR,
                    "cannot tidy the checkpoint {}, trying again later: {}",
                    entry.name(),
                    Failures.describe(e));
        }
    }

    @Override
    public boolean expire(StoreEntry entry) throws IOException {
        try (UserAgent agent = context.agentOf(entry.user(), 0)) {
            return expire(entry, context.store().open(agent, entry.name()));
        }
    }

    @Override
    public void noteNodeOff(StoreEntry entry, int position) throws IOException {
        try (UserAgent agent = context.agentOf(entry.user(), 0)) {
            context.store()
                    .open(agent, entry.name())
                    .checkpointFiles()
                    .noteNodeOff(entry.label().orElseThrow().job().epoch(), position);
        }
    }

    /** Each renewal sets the time of the directory, by the clock of the file server. */
    private static boolean expire(StoreEntry entry, ImageDirectory directory) {
        StoredJob label = entry.label().orElseThrow();
        if (!directory.lease().equals(entry.lease())) {
            return false;
        }
        directory
                .checkpointFiles()
                .noteExpiry(
                        label.job().epoch(),
                        entry.changedMillis() + label.checkpoint().getFirst().leaseMillis());
        return directory.change(entry.lease().orElseThrow(), ImageLease.STORED);
    }

    @Override
    public void removeRolledBackFiles() throws IOException {
        SealKeys keys = context.store().keys();
        context.store()
                .rolledBackBefore(System.currentTimeMillis() - ROLLED_BACK_LIFETIME.toMillis())
                .forEach((path, owner) -> {
                    try (UserAgent agent = context.agentOf(owner, 0)) {
                        RemovedFiles.withAnnexes(agent, path)
                                .forEach(directory -> new RolledBackFiles(agent, directory).removeIfSealed(keys));
                    }
                });
    }
}
