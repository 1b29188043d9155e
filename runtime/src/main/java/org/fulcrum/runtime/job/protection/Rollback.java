package org.fulcrum.runtime.job.protection;

import static org.fulcrum.runtime.abi.FileControl.SEEK_END;
import static org.fulcrum.runtime.abi.OpenFlags.NAME_MAX;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR;
import static org.fulcrum.runtime.abi.OpenFlags.W_OK;
import static org.fulcrum.runtime.abi.StatLayout.S_IALLUGO;
import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFMT;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.examination.SharingProof;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.jspecify.annotations.Nullable;

/**
 * Undoes the records of a job's undo logs, the last one first. Each step checks which file a name leads to, and can be
 * repeated after a crash. Everything that a step removes or overwrites goes into one directory.
 */
public final class Rollback implements AutoCloseable {
    private final UserAgent agent;
    private final RollbackDeadline deadline;
    private final RollbackFiles files;
    private final String logDirectory;
    private final String removed;
    private final Options options;
    private final RollbackProgress progress;
    private final SequencedSet<String> conflicts = new LinkedHashSet<>();
    private final Set<String> tidiedDirectories = new HashSet<>();

    /** The file whose content the latest records have changed. */
    private @Nullable Content content;

    private long log;

    /**
     * The circumstances of a rollback.
     *
     * @param leaseEndMillis a file that has changed after this time has another writer
     * @param isOnFileServer tests whether a node that is cut off may send bytes to a path when it returns
     * @param isHomeOff whether the job's last home has lost its memory
     * @param acceptsConflicts continues although others have changed the files
     * @param stepTimeout max time from a check of the lease to the end of the next step; the same in all attempts
     * @param hasKnownWriter tests whether a late change of a path is expected, and so is no conflict
     */
    public record Options(
            long leaseEndMillis,
            Predicate<String> isOnFileServer,
            boolean isHomeOff,
            boolean acceptsConflicts,
            Duration stepTimeout,
            Predicate<String> hasKnownWriter) {
        /** Creates the options for a job whose files have no other writer. */
        public Options(
                long leaseEndMillis,
                Predicate<String> isOnFileServer,
                boolean isHomeOff,
                boolean acceptsConflicts,
                Duration stepTimeout) {
            this(leaseEndMillis, isOnFileServer, isHomeOff, acceptsConflicts, stepTimeout, _ -> false);
        }
    }

    /** Follows the rollback, and ends it by an exception. */
    public interface Observer {
        /** Precedes each step, and must check the lease. */
        void beforeStep() throws IOException;
    }

    private record Content(String path, long inode, int fd) {}

    /**
     * Prepares a rollback, or the rest of one. The agent is killed if a step exceeds its timeout.
     *
     * @param firstLog the number of the log that begins at the checkpoint
     */
    public Rollback(UserAgent agent, String logDirectory, long firstLog, Options options, Observer observer)
            throws IOException {
        this.agent = agent;
        this.logDirectory = logDirectory;
        this.options = options;
        deadline = new RollbackDeadline(agent, options.stepTimeout, observer);
        files = new RollbackFiles(agent, deadline);
        removed = logDirectory + "/" + firstLog + ".removed";
        progress = new RollbackProgress(agent, logDirectory + "/" + firstLog + ".progress", deadline);
    }

    /** Undoes some logs, which are given in ascending order. Returns the accepted conflicts. */
    public List<String> undo(List<Long> logs) throws IOException {
        agent.call(Nr.MKDIR, removed, 0700);
        for (long number : logs.reversed()) {
            log = number;
            try (UndoLog records = new UndoLog(agent, logDirectory + "/" + log)) {
                deadline.suspend();
                long[] positions = records.positions();
                for (int i = positions.length - 1; i >= 0; i--) {
                    if (!progress.isDone(log, positions[i])) {
                        deadline.renew();
                        undo(records.at(positions[i]).orElseThrow(() -> new IOException("an undo log has changed")));
                    }
                }
            }
            closeContent();
            progress.reach(log, 0);
        }
        return List.copyOf(conflicts);
    }

    /** Moves what the rollback has removed to a path on the same file system. Returns false if there is nothing. */
    public boolean keepRemoved(String path) throws IOException {
        deadline.renew();
        return agent.call(Nr.RMDIR, removed) != 0
                && files.status(removed).isPresent()
                && files.tryRename(removed, path);
    }

    /** Removes the empty files that the crash of a checkpoint has left in a directory. */
    private void removeProbes(String directory) throws IOException {
        if (tidiedDirectories.add(directory)) {
            deadline.suspend();
            agent.list(directory).stream()
                    .filter(SharingProof::isProbe)
                    .filter(path -> files.status(path)
                            .filter(file -> agent.owns(file)
                                    && file.size() == 0
                                    && TimeUnit.NANOSECONDS.toMillis(file.changedNanos()) <= options.leaseEndMillis)
                            .isPresent())
                    .forEach(path -> agent.call(Nr.UNLINK, path));
            deadline.renew();
        }
    }

    private void undo(UndoRecord record) throws IOException {
        removeProbes(FileCalls.parent(record.path()));

        // Only the steps on contents can be repeated in any number. The mode of a directory may forbid earlier steps.
        if (!record.isOfContent()) {
            closeContent();
            progress.reach(log, record.position());
        }
        switch (record.kind()) {
            case CREATED -> undoCreation(record);
            case REMOVED -> undoRemoval(record);
            case DIRECTORY -> restoreDirectory(record);
            case RENAMED -> undoRename(record);
            case BYTES -> restoreBytes(record);
            case STATUS -> restoreStatus(record);
        }
    }

    private void conflict(String path, String cause) throws JobRefused {
        String text = PlainText.ofBytes(path) + " " + cause;
        if (!options.acceptsConflicts) {
            throw new JobRefused(
                    Obstacle.CHANGED_FILE,
                    "its files cannot be rolled back, because " + text
                            + "; use `fulcrum resume --force` to accept that");
        }
        conflicts.add(text);
    }

    private boolean leadsTo(String path, long inode) {
        return files.status(path)
                .filter(file -> progress.isSame(inode, file.inode()))
                .isPresent();
    }

    private void checkWriters(String path, FileStatus file) throws JobRefused {
        if (!progress.isClaimed(file.inode())
                && TimeUnit.NANOSECONDS.toMillis(Math.min(file.changedNanos(), file.modifiedNanos()))
                        > options.leaseEndMillis
                && !options.hasKnownWriter.test(path)) {
            conflict(path, "has changed after the job had stopped");
        }
    }

    private String placeFor(String path, String number) {
        String name = number + "-" + FileCalls.name(path);
        return removed + "/" + name.substring(0, Math.min(name.length(), NAME_MAX));
    }

    /** Returns whether the name is free now. */
    private boolean clear(String path, UndoRecord record) throws IOException {
        FileStatus file = files.status(path).orElse(null);
        if (file == null) {
            return true;
        }
        if (file.type() == S_IFDIR) {
            removeProbes(path);
            boolean isRemoved = agent.call(Nr.RMDIR, path) == 0;
            if (!isRemoved) {
                conflict(
                        agent.list(path, 1).stream().findFirst().orElse(path),
                        "is in a directory that the job has created, but the job has not created it");
            }
            return isRemoved;
        }
        checkWriters(path, file);
        String place = placeFor(path, log + "." + record.position());
        if (!files.tryRename(path, place)) {
            files.copy(path, place);
            agent.require("removing " + path, Nr.UNLINK, path);
        }
        return true;
    }

    private void undoCreation(UndoRecord record) throws IOException {
        String directory = FileCalls.parent(record.path());
        if (!leadsTo(directory, record.inode())) {
            conflict(directory, "is missing on this node, or is another directory");
        } else if (agent.user().uid() != 0
                && files.status(record.path()).filter(file -> !agent.owns(file)).isPresent()) {
            conflict(record.path(), "belongs to another user");
        } else {
            boolean unusedFree = clear(record.path(), record);
        }
    }

    /** The saved file is a further link, or a copy. It returns by a rename if possible, so that it keeps one link. */
    private void undoRemoval(UndoRecord record) throws IOException {
        String saved = logDirectory + "/" + log + ".saved/" + FileCalls.name(record.text());
        String path = record.path();
        FileStatus file = files.status(saved).orElse(null);
        if (file != null && files.status(path).map(FileStatus::key).equals(Optional.of(file.key()))) {
            agent.call(Nr.UNLINK, saved); // the call has failed
            return;
        }
        if (file != null && clear(path, record)) {
            progress.claim(record.inode(), file.inode());
            if (!files.tryRename(saved, path)) {
                replaceByCopy(saved, path, record.inode());
            }
        }
        if (!leadsTo(path, record.inode())) {
            conflict(path, "cannot return from " + saved);
        } else if ((record.mode() & S_IFMT) == S_IFREG) {
            files.setStatus(path, record.mode(), record.modifiedNanos());
        }
    }

    private static String draftOf(String path, long inode) {
        return FileCalls.parent(path) + "/.fulcrum-rollback-" + Long.toUnsignedString(inode);
    }

    private void replaceByCopy(String source, String path, long inode) throws IOException {
        String draft = draftOf(path, inode);
        files.copy(source, draft);
        progress.claim(inode, files.status(draft).orElseThrow().inode());
        agent.require("restoring " + path, Nr.RENAME, draft, path);
    }

    private void restoreDirectory(UndoRecord record) throws IOException {
        String path = record.path();
        if (files.status(path).filter(file -> file.type() == S_IFDIR).isEmpty() && clear(path, record)) {
            agent.require("creating " + path, Nr.MKDIR, path, 0700);
        }
        agent.call(Nr.CHMOD, path, record.mode() & S_IALLUGO);
        progress.claim(record.inode(), files.status(path).orElseThrow().inode());
    }

    private void undoRename(UndoRecord record) throws IOException {
        if (leadsTo(record.path(), record.inode())) {
            return;
        }
        if (!leadsTo(record.text(), record.inode())) {
            conflict(record.text(), "was removed or replaced by somebody else");
        } else if (clear(record.path(), record)) {
            agent.require("restoring " + record.path(), Nr.RENAME, record.text(), record.path());
        }
    }

    private Optional<Content> openContent(UndoRecord record) throws IOException {
        if (content != null && content.inode == record.inode() && content.path.equals(record.path())) {
            return Optional.of(content);
        }
        closeContent();
        String path = record.path();
        FileStatus file = files.status(path)
                .filter(found -> progress.isSame(record.inode(), found.inode()))
                .orElse(null);
        if (file == null) {
            conflict(path, "was removed or replaced by somebody else");
            return Optional.empty();
        }
        if (!progress.isClaimedLately(file.inode())) {
            claimContent(path, file, record.inode());
        }
        content = new Content(path, record.inode(), files.open(path, O_RDWR));
        return Optional.of(content);
    }

    /** A client of NFS that was cut off sends its pages when it returns. They cannot reach a copy. */
    private void claimContent(String path, FileStatus file, long recorded) throws IOException {
        checkWriters(path, file);
        boolean wasInterrupted = progress.isClaimed(file.inode());
        if (options.isHomeOff && !wasInterrupted || !options.isOnFileServer.test(path)) {
            agent.call(Nr.UNLINK, draftOf(path, recorded)); // of an attempt before the home was off

            progress.claim(recorded, file.inode());
        } else if (files.isDatabase(path) || agent.call(Nr.ACCESS, FileCalls.parent(path), W_OK) != 0) {
            conflict(
                    path,
                    "cannot be replaced by a copy, and "
                            + (wasInterrupted
                                    ? "a node that has begun the rollback may still write to it"
                                    : "the job's last node may write to it until that node has rebooted"));
            progress.claim(recorded, file.inode());
        } else {
            replaceByCopy(path, path, recorded);
        }
    }

    private void closeContent() throws IOException {
        if (content != null) {
            syncContent();
            deadline.renew();
        }
    }

    private void syncContent() {
        Content last = content;
        content = null;
        if (last != null) {
            files.syncAndClose(last.fd, last.path);
        }
    }

    /** One sparse file gets all bytes that a file loses, at their offsets. */
    private void keepBytes(Content file, long start, long end) throws IOException {
        long size = agent.call(Nr.LSEEK, file.fd, 0, SEEK_END);
        if (start < Math.min(size, end)) {
            files.copyRange(
                    file.fd,
                    placeFor(file.path, log + "." + Long.toUnsignedString(file.inode) + ".bytes"),
                    start,
                    Math.min(size, end));
        }
    }

    private void restoreBytes(UndoRecord record) throws IOException {
        Content file = openContent(record).orElse(null);
        if (file == null) {
            return;
        }
        byte[] old = record.data();
        ByteBuffer present = struct(old.length);
        if (agent.call(Nr.PREAD64, file.fd, present, old.length, record.number()) == old.length
                && Arrays.equals(head(present, old.length), old)) {
            return;
        }
        keepBytes(file, record.number(), record.number() + old.length);
        for (int done = 0; done < old.length; ) {
            done += agent.require(
                    "restoring " + file.path,
                    Nr.PWRITE64,
                    file.fd,
                    Arrays.copyOfRange(old, done, old.length),
                    old.length - done,
                    record.number() + done);
        }
    }

    private void restoreStatus(UndoRecord record) throws IOException {
        if ((record.mode() & S_IFMT) != S_IFREG) {
            if (leadsTo(record.path(), record.inode())) {
                agent.call(Nr.CHMOD, record.path(), record.mode() & S_IALLUGO);
            }
            return;
        }
        Content file = openContent(record).orElse(null);
        if (file != null) {
            keepBytes(file, record.number(), Long.MAX_VALUE);
            agent.require("restoring " + file.path, Nr.FTRUNCATE, file.fd, record.number());
            closeContent();
            files.setStatus(file.path, record.mode(), record.modifiedNanos());
        }
    }

    @Override
    public void close() {
        try (progress) {
            deadline.suspend();
            syncContent();
            progress.end();
            deadline.close();
        }
    }
}
