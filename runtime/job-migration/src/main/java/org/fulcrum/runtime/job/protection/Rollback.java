package org.fulcrum.runtime.job.protection;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;

/**
 * Undoes the records of a job's undo logs, the last one first. Each step can be repeated after a crash. The work of
 * other programs stays, or the rollback is refused.
 */
public final class Rollback implements AutoCloseable {
    private final UserAgent agent;
    private final RollbackDeadline deadline;
    private final RollbackFiles files;
    private final String logDirectory;
    private final RollbackProgress progress;
    private final RollbackNotes notes;
    private final FileHistories histories;
    private final OtherWriters others;
    private final RemovedFiles removed;
    private final ContentRollback contents;
    private final NameRollback names;
    private final Set<String> searchedDirectories = new HashSet<>();

    /**
     * The circumstances of a rollback.
     *
     * @param stopMillis a file that has changed after this time has another writer
     * @param isOnFileServer tests whether a node that is cut off may send bytes to a path when it returns
     * @param isHomeOff whether the job's last home has lost its memory
     * @param acceptsConflicts continues although others have changed the files
     * @param stepTimeout max time from a check of the lease to the end of the next step; the same in all attempts
     */
    public record Options(
            long stopMillis,
            Predicate<String> isOnFileServer,
            boolean isHomeOff,
            boolean acceptsConflicts,
            Duration stepTimeout,
            KnownWriter knownWriter) {
        /** Creates the options for a job without a known writer. */
        public Options(
                long stopMillis,
                Predicate<String> isOnFileServer,
                boolean isHomeOff,
                boolean acceptsConflicts,
                Duration stepTimeout) {
            this(stopMillis, isOnFileServer, isHomeOff, acceptsConflicts, stepTimeout, (_, _) -> false);
        }
    }

    /** A program outside the job whose writes may be taken back, such as Slurm. */
    public interface KnownWriter {
        /** Returns whether this program has written the last bytes of a file before an offset. */
        boolean hasWritten(String path, long end);
    }

    /** Follows the rollback, and ends it by an exception. */
    public interface Observer {
        /** Precedes each step, and must check the lease. */
        void beforeStep() throws IOException;
    }

    /**
     * Prepares a rollback, or the rest of one. The agent is killed if a step exceeds its timeout.
     *
     * @param firstLog the number of the log that begins at the checkpoint
     */
    public Rollback(UserAgent agent, String logDirectory, long firstLog, Options options, Observer observer)
            throws IOException {
        this.agent = agent;
        this.logDirectory = logDirectory;
        deadline = new RollbackDeadline(agent, options.stepTimeout, observer);
        files = new RollbackFiles(agent, deadline);
        progress = new RollbackProgress(agent, logDirectory + "/" + firstLog + ".progress", deadline);
        notes = new RollbackNotes(agent, logDirectory, firstLog);
        if (progress.isFirstAttempt()) {
            notes.forgetReported();
        }
        histories = new FileHistories(progress);
        others = new OtherWriters(options, files, progress, notes);
        removed = new RemovedFiles(files, notes, logDirectory, firstLog);
        contents = new ContentRollback(histories, others, removed);
        names = new NameRollback(histories, others, removed, contents, logDirectory);
    }

    /** Undoes some logs, which are given in ascending order. Returns the notes of all attempts. */
    public RollbackNotes undo(List<Long> logs) throws IOException {
        Set<String> restoredDirectories = new LinkedHashSet<>();
        OpenBatch batch = new OpenBatch(histories, others, removed);
        for (long log : logs) {
            read(log, record -> {
                histories.add(log, record);
                batch.add(record);
                if (record.isChange() && record.kind() != UndoRecord.Kind.CREATED) {
                    restoredDirectories.add(FileCalls.parent(record.path()));
                }
            });
        }
        if (!progress.hasSteps() && !others.options().acceptsConflicts) {
            for (long log : logs) {
                read(log, this::checkWriters);
            }
        }
        if (!progress.hasSteps()) {
            batch.undo();
        }
        for (long log : logs.reversed()) {
            undoLog(log);
        }
        for (String directory : restoredDirectories) { // only now, each .git is back
            noteCheckout(directory);
        }
        return notes;
    }

    private void read(long log, UndoLog.Reader reader) throws IOException {
        try (UndoLog records = new UndoLog(agent, logDirectory + "/" + log)) {
            records.forEach(reader);
        }
    }

    /** Finds most conflicts before the first step, so that a refusal leaves the files as the job has left them. */
    private void checkWriters(UndoRecord record) throws JobRefused {
        Optional<FileHistory> history = histories
                .of(record)
                .filter(known -> record.kind() == UndoRecord.Kind.OBSERVED
                        && known.hasContent()
                        && known.last().equals(Observation.of(record)));
        if (history.isPresent()) {
            Optional<FileStatus> file = files.status(record.path())
                    .filter(found -> histories.isFileOf(record, found)
                            && !history.get().last().has(Observation.Fact.REMOVING));
            if (file.isPresent()) {
                boolean unusedVerdict = others.mayUndo(record.path(), file.get(), history);
            } else {
                others.checkMissing(record.path(), history.get());
            }
        }
    }

    private void undoLog(long log) throws IOException {
        try (UndoLog records = new UndoLog(agent, logDirectory + "/" + log)) {
            deadline.suspend();
            long[] positions = records.positions();
            for (int i = positions.length - 1; i >= 0; i--) {
                if (!progress.isDone(log, positions[i])) {
                    deadline.renew();
                    undoRecord(
                            log,
                            records.at(positions[i]).orElseThrow(() -> new IOException("an undo log has changed")));
                }
            }
        }
        contents.finishFile();
        progress.reach(log, 0);
    }

    private void undoRecord(long log, UndoRecord record) throws IOException {
        names.removeProbes(FileCalls.parent(record.path()));
        // Only the steps on contents can be repeated in any number. The mode of a directory may forbid earlier steps.
        if (record.kind() == UndoRecord.Kind.CLONED) {
            ClonedBytes.forEach(agent, logDirectory + "/" + log + ".saved", record, bytes -> {
                deadline.renew();
                contents.undo(log, bytes);
            });
        } else if (record.isOfContent()) {
            contents.undo(log, record);
        } else {
            contents.finishFile();
            progress.reach(log, record.position());
            names.undo(log, record);
        }
    }

    /** The index of git has the inode number and the ctime of each file, which no rollback can restore. */
    private void noteCheckout(String directory) throws IOException {
        for (String above = directory; searchedDirectories.add(above); above = FileCalls.parent(above)) {
            deadline.suspend();
            if (files.status(above + "/.git").isPresent()) {
                deadline.renew();
                notes.add(RollbackNotes.Kind.CHECKOUT, above);
            }
        }
    }

    /** Moves what the rollback has removed to a path on the same file system. Returns false if there is nothing. */
    public boolean keepRemoved(String path) throws IOException {
        deadline.renew();
        return removed.moveTo(path);
    }

    @Override
    public void close() {
        try (progress;
                removed) {
            deadline.suspend();
            contents.sync();
            progress.end();
            deadline.close();
        }
    }
}
