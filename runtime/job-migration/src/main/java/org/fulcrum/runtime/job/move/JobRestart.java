package org.fulcrum.runtime.job.move;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.stream.IntStream;
import org.fulcrum.runtime.job.BatchSystem;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobFaultPoint;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.protection.RemovedFiles;
import org.fulcrum.runtime.job.protection.Rollback;
import org.fulcrum.runtime.job.protection.RollbackNotes;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.job.store.CheckpointFiles;
import org.fulcrum.runtime.job.store.ImageDirectory;
import org.fulcrum.runtime.job.store.JobStore;
import org.fulcrum.runtime.job.store.RolledBackFiles;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.move.steps.MoveProgress;

/**
 * Prepares the directory of a protected job for a resume: rolls the job's files back if the job has run since its
 * image. The resume must have the lease.
 */
record JobRestart(JobContext context, UserAgent agent, StoreEntry entry, StoredJob label) {
    /** A guard renews its lease six times per timeout. This share also covers one late renewal. */
    private static final int RUNNING_SHARE_OF_LEASE = 3;

    /** Half of the margin after which another node takes the lease. */
    private static final int FLUSHING_SHARE_OF_LEASE = 8;

    private static final long MIN_RUNNING_MILLIS = 8_000;

    /**
     * Returns the notes of the rollbacks, which a refused resume keeps for the next one. From now on, the label has the
     * next epoch, and no undo log belongs to the image.
     */
    RollbackNotes prepare(MoveRecord resume, boolean acceptsChangedFiles, MoveProgress progress) throws IOException {
        Job next = resume.job();
        JobStore store = context.store();
        ImageDirectory directory = store.open(agent, entry.name());
        CheckpointFiles files = directory.checkpointFiles();
        files.removeDrafts();
        if (store.list(entry.jobId()).stream()
                .noneMatch(found -> found.name().equals(entry.name())
                        && found.label().filter(this::isCurrent).isPresent())) {
            throw new JobRefused(Obstacle.BUSY, "job " + entry.jobId() + " has just got another checkpoint; try again");
        }
        files.createLogDirectory();
        Optional<CheckpointFiles.Crash> crash = files.crashIn(label.job().epoch());
        RollbackNotes notes;
        if (crash.isEmpty()) {
            notes = new RollbackNotes(
                    agent,
                    files.logDirectory(),
                    label.checkpoint().isEmpty()
                            ? 0
                            : label.checkpoint().getFirst().firstLog());
        } else {
            notes = rollBack(files, crash.get(), acceptsChangedFiles, () -> {
                progress.requireWanted();
                requireLease(directory, resume);
            });
            context.reached(JobFaultPoint.JOB_ROLLED_BACK);
        }
        StoredJob.Checkpoint facts = new StoredJob.Checkpoint(
                label.imageNumber(),
                CheckpointFiles.firstNumberIn(next.epoch()),
                store.rules().lease().toMillis(),
                label.checkpoint().stream()
                                .mapToInt(StoredJob.Checkpoint::restarts)
                                .sum()
                        + (crash.isPresent() ? 1 : 0));
        notes.copyTo(facts.firstLog());
        directory.writeLabel(
                label.continuedAs(next, context.self(), facts),
                store.keys().current(),
                () -> requireLease(directory, resume));
        files.removeUnused(facts);
        return notes;
    }

    /** Another node takes the lease if this node is silent, and then continues the rollback. */
    private static void requireLease(ImageDirectory directory, MoveRecord resume) {
        if (directory
                .lease()
                .filter(lease -> lease.move().equals(resume.moveId()))
                .isEmpty()) {
            throw new IllegalStateException("another node has taken the job meanwhile");
        }
    }

    private boolean isCurrent(StoredJob found) {
        return found.checkpoint().equals(label.checkpoint());
    }

    private RollbackNotes rollBack(
            CheckpointFiles files, CheckpointFiles.Crash crash, boolean acceptsChangedFiles, Rollback.Observer observer)
            throws IOException {
        long firstLog = label.checkpoint().getFirst().firstLog();
        BatchSystem batchSystem = context.home().batchSystemOf(label.job());
        Rollback.Options options = new Rollback.Options(
                stopMillis(crash),
                path -> FileCalls.mayBeStale(agent, path),
                areAllHomesOff(files, crash),
                acceptsChangedFiles,
                Duration.ofMillis(label.checkpoint().getFirst().leaseMillis()),
                (path, end) -> batchSystem.hasWrittenLast(agent, path, end));
        String kept = context.store().directory() + "/" + CheckpointFiles.ROLLED_BACK + MoveRecord.newId(entry.jobId());
        try (Rollback rollback = new Rollback(agent, files.logDirectory(), firstLog, options, observer)) {
            RollbackNotes notes = rollback.undo(
                    files.logs().stream().filter(number -> number >= firstLog).toList());
            notes.add(
                    RollbackNotes.Kind.RESTART,
                    "the job has died on " + homes() + ", and repeats about "
                            + Math.ceilDiv(lostMillis(files, crash), 1_000) + " s of work from its checkpoint of "
                            + Instant.ofEpochMilli(label.storedMillis()).truncatedTo(ChronoUnit.SECONDS));
            if (rollback.keepRemoved(kept)) {
                for (String directory : RemovedFiles.withAnnexes(agent, kept)) {
                    new RolledBackFiles(agent, directory)
                            .seal(context.store().keys().current());
                }
                notes.add(RollbackNotes.Kind.RESTART, "the files of that work stay in " + kept + " for 7 days");
            }
            return notes;
        }
    }

    private String homes() {
        return label.parts().isEmpty()
                ? label.node()
                : "one of its " + (label.parts().size() + 1) + " nodes";
    }

    private boolean areAllHomesOff(CheckpointFiles files, CheckpointFiles.Crash crash) {
        return label.parts().isEmpty()
                ? crash.isNodeOff()
                : IntStream.rangeClosed(0, label.parts().size())
                        .allMatch(position ->
                                files.isPartOff(position, label.job().epoch()));
    }

    /**
     * Returns the time after which the job has written nothing. On a node that has only lost the checkpoint directory,
     * the job has run until the end of its lease. A node that has failed has stopped soon after its last renewal.
     */
    private long stopMillis(CheckpointFiles.Crash crash) {
        long leaseMillis = label.checkpoint().getFirst().leaseMillis();
        if (!label.parts().isEmpty()) { // the surviving parts flush their files when the lease ends
            return crash.leaseEndMillis() + leaseMillis / FLUSHING_SHARE_OF_LEASE;
        }
        boolean hasSurvived = !crash.isNodeOff()
                && (label.node().equals(context.self())
                        || context.home().otherNodes().contains(label.node()));
        long runningMillis =
                hasSurvived ? leaseMillis : Math.max(MIN_RUNNING_MILLIS, leaseMillis / RUNNING_SHARE_OF_LEASE);
        return crash.leaseEndMillis() - Math.max(0, leaseMillis - runningMillis);
    }

    /** Returns the time from the checkpoint, or from a later resume, to the last renewal of the lease. */
    private long lostMillis(CheckpointFiles files, CheckpointFiles.Crash crash) {
        StoredJob.Checkpoint checkpoint = label.checkpoint().getFirst();
        boolean isOfResume = checkpoint.firstLog()
                == CheckpointFiles.firstNumberIn(label.job().epoch());
        long startMillis = isOfResume ? files.labelMillis().orElse(label.storedMillis()) : label.storedMillis();
        return Math.max(0, crash.leaseEndMillis() - checkpoint.leaseMillis() - startMillis);
    }
}
