package org.fulcrum.runtime.job.protection;

import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.examination.SqliteFiles;
import org.fulcrum.runtime.job.protection.RollbackNotes.Kind;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;

/** Decides whether the rollback of a file would harm another program. Each method may refuse the rollback. */
record OtherWriters(Rollback.Options options, RollbackFiles files, RollbackProgress progress, RollbackNotes notes) {
    /** Refuses the rollback, unless conflicts are accepted. */
    void conflict(String path, String cause) throws JobRefused {
        conflict(path, cause, "accept that");
    }

    private void conflict(String path, String cause, String effectOfForce) throws JobRefused {
        if (isCache(path)) {
            return;
        }
        if (!options.acceptsConflicts()) {
            throw new JobRefused(
                    Obstacle.CHANGED_FILE,
                    "its files cannot be rolled back, because " + PlainText.ofBytes(path + " " + cause)
                            + "; use `fulcrum resume --force` to " + effectOfForce);
        }
        notes.add(Kind.CONFLICT, path + " " + cause);
    }

    /** Python checks a compiled module against its source, so the version of any job is right for all jobs. */
    private static boolean isCache(String path) {
        return FileCalls.parent(path).endsWith("/__pycache__");
    }

    /** Notes a file that stays as it is. That is a conflict if changes of the job stay with it. */
    void leave(String path, String cause, boolean keepsOwnChanges) throws JobRefused {
        if (keepsOwnChanges) {
            conflict(path, cause, "leave it as it is");
        } else {
            noteLeft(path);
        }
    }

    void noteLeft(String path) {
        if (!isCache(path)) {
            notes.add(Kind.LEFT, path);
        }
    }

    /** Returns whether a file may be removed, or may get its old content. */
    boolean mayUndo(String path, FileStatus file, Optional<FileHistory> known) throws JobRefused {
        FileHistory history = known.orElse(null);
        if (history == null ? progress.isClaimed(file.inode()) : progress.isApproved(history.serial())) {
            return true;
        }
        boolean isOriginal = progress.serialOf(file).isEmpty();
        boolean mayHaveLaterWrites = history == null || isOriginal && history.isOpen() && !history.isAsObserved(file);
        boolean hasOwnBytes = (mayHaveLaterWrites
                        || known.filter(FileHistory::isWritten).isPresent())
                && (file.size() > 0 || known.filter(FileHistory::hasHadBytes).isPresent());
        if (history != null
                && (hadOtherWriter(path, history) || isOriginal && hasChangedWhileClosed(path, file, history))) {
            leave(path, "was also changed by another program", hasOwnBytes);
            return false;
        }
        if (files.isLocked(path, file)) {
            leave(path, "is locked by another program", hasOwnBytes);
            return false;
        }
        if (mayHaveLaterWrites
                && isLate(Math.min(file.changedNanos(), file.modifiedNanos()))
                && !hasKnownLastWriter(path)) {
            conflict(path, "has changed after the job had stopped", "take that change back, too");
        }
        return true;
    }

    /** Checks a file that is not at its last known path. The job may have removed the bytes of others with it. */
    void checkMissing(String path, FileHistory history) throws JobRefused {
        if (!progress.isApproved(history.serial())
                && history.isWritten()
                && history.hasHadBytes()
                && hadOtherWriter(path, history)) {
            leave(path, "was also changed by another program", true);
        }
    }

    private boolean hadOtherWriter(String path, FileHistory history) {
        return history.sizesByOthers().stream()
                .anyMatch(size -> !options.knownWriter().hasWritten(path, size));
    }

    private boolean hasChangedWhileClosed(String path, FileStatus file, FileHistory history) {
        long commits = history.last().commits();
        return file.type() == S_IFREG
                && !history.isOpen()
                && (history.isOlderThan(file)
                        || commits != 0 && SqliteFiles.commitsOf(files.agent(), path) > commits
                        || !history.isAsObserved(file) && isLate(file.changedNanos()))
                && !hasKnownLastWriter(path);
    }

    boolean isLate(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos) > options.stopMillis();
    }

    private boolean hasKnownLastWriter(String path) {
        return options.knownWriter().hasWritten(path, Long.MAX_VALUE);
    }

    /** Notes that a file loses bytes. A write of another program can hide between two writes of the job. */
    void noteLoss(String path, boolean isShareable) {
        if (!isCache(path)) {
            notes.add(isShareable && !hasKnownLastWriter(path) ? Kind.SHAREABLE : Kind.UNDONE, path);
        }
    }
}
