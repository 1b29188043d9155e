package org.fulcrum.runtime.job.protection;

import static org.fulcrum.runtime.abi.StatLayout.S_IALLUGO;
import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFMT;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;
import static org.fulcrum.runtime.abi.StatLayout.S_ISGID;

import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.examination.SharingProof;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.Kernel;

/** Undoes the records about names and directories. Each step checks which file a name leads to. */
final class NameRollback {
    /** Marks a directory that an attempt has created, until the progress has its inode. */
    private static final int UNFINISHED_MODE = 01700;

    private final UserAgent agent;
    private final RollbackFiles files;
    private final RollbackProgress progress;
    private final RollbackNotes notes;
    private final FileHistories histories;
    private final OtherWriters others;
    private final RemovedFiles removed;
    private final ContentRollback contents;
    private final String logDirectory;
    private final Set<String> tidiedDirectories = new HashSet<>();

    NameRollback(
            FileHistories histories,
            OtherWriters others,
            RemovedFiles removed,
            ContentRollback contents,
            String logDirectory) {
        this.histories = histories;
        this.others = others;
        this.removed = removed;
        this.contents = contents;
        this.logDirectory = logDirectory;
        files = others.files();
        progress = others.progress();
        notes = others.notes();
        agent = files.agent();
    }

    void undo(long log, UndoRecord record) throws IOException {
        switch (record.kind()) {
            case CREATED -> undoCreation(log, record);
            case REMOVED -> undoRemoval(log, record);
            case DIRECTORY -> restoreDirectory(log, record);
            case RENAMED -> restoreName(log, record, Nr.RENAME);
            case UNLINKED -> restoreName(log, record, Nr.LINK);
            case LINKED -> undoLink(log, record);
            case STATUS -> restoreMode(record);
            case BYTES, CLONED, OBSERVED, SETTLED, BATCH ->
                throw new IllegalArgumentException(record.kind() + " concerns no name");
        }
    }

    /** Removes the empty files that the crash of a checkpoint has left in a directory. */
    void removeProbes(String directory) throws IOException {
        if (tidiedDirectories.add(directory)) {
            files.deadline().suspend();
            agent.list(directory).stream()
                    .filter(SharingProof::isProbe)
                    .filter(path -> files.status(path)
                            .filter(file -> agent.owns(file) && file.size() == 0 && !others.isLate(file.changedNanos()))
                            .isPresent())
                    .forEach(path -> agent.call(Nr.UNLINK, path));
            files.deadline().renew();
        }
    }

    private Optional<FileStatus> fileOf(UndoRecord record, String path) {
        return files.status(path).filter(file -> histories.isFileOf(record, file));
    }

    /** Removes the file at the path of a record, if only the job has made it. Returns whether the name is free now. */
    private boolean clear(long log, UndoRecord record) throws IOException {
        String path = record.path();
        FileStatus file = files.status(path).orElse(null);
        if (file == null) {
            return true;
        }
        boolean isUnobserved = histories.isUnobservedCreation(record, file);
        Optional<FileHistory> history = isUnobserved ? Optional.empty() : histories.of(file);
        boolean isOwn = isUnobserved
                ? mayBeOwn(record, file)
                : history.filter(FileHistory::isNew).isPresent();
        if (!isOwn) {
            if (history.isEmpty()) {
                others.noteLeft(path);
            }
            return false;
        }
        if (file.type() == S_IFDIR) {
            return removeDirectory(record, file);
        }
        if (!others.mayUndo(path, file, history)) {
            return false;
        }
        others.noteLoss(
                path, file.size() > 0 && history.map(FileHistory::isShareable).orElse(false));
        removed.take(path, file, log + "." + record.position());
        return true;
    }

    private boolean mayBeOwn(UndoRecord record, FileStatus file) {
        return progress.isClaimed(file.inode())
                || !others.isLate(file.bornNanos())
                        && (agent.user().uid() == 0 || agent.owns(file) || record.kind() != UndoRecord.Kind.CREATED);
    }

    /** The next guard lets a repeated mkdir(2) succeed, so a directory from that call can stay for its other users. */
    private boolean removeDirectory(UndoRecord record, FileStatus directory) throws IOException {
        String path = record.path();
        removeProbes(path);
        long result = files.isLocked(path, directory) ? -Errno.ENOTEMPTY : agent.call(Nr.RMDIR, path);
        if (result != -Errno.ENOTEMPTY && result != -Errno.EEXIST) {
            return Kernel.check(result, "removing " + path) == 0;
        }
        if (record.isOfMkdir()) {
            notes.add(RollbackNotes.Kind.DIRECTORY, path);
        } else {
            others.conflict(
                    agent.list(path, 1).stream().findFirst().orElse(path),
                    "is in a directory that the job has created, but the job has not created it");
        }
        return false;
    }

    /** Like {@link #clear}, for a name that an old file needs. */
    private boolean makeRoom(long log, UndoRecord record) throws IOException {
        boolean isFree = clear(log, record);
        if (!isFree) {
            others.leave(record.path(), "is now a file of another program, so the earlier file cannot return", true);
        }
        return isFree;
    }

    private void undoCreation(long log, UndoRecord record) throws IOException {
        String directory = FileCalls.parent(record.path());
        if (files.status(directory)
                .filter(found -> progress.isSame(record.inode(), found.inode()))
                .isEmpty()) {
            others.conflict(directory, "is missing on this node, or is another directory");
        } else if (record.isOfVersion1() || mayBeResultOf(log, record)) {
            boolean unusedFree = clear(log, record);
        }
    }

    /**
     * A call that has failed, or has never run, leaves an earlier file of the job, which earlier records still need.
     */
    private boolean mayBeResultOf(long log, UndoRecord record) {
        return files.status(record.path())
                .filter(file -> !histories.isUnobservedCreation(record, file))
                .flatMap(histories::of)
                .filter(history -> history.isNeededBefore(log, record.position()))
                .isEmpty();
    }

    /** The saved file is a further link, or a copy. It returns by a rename if possible, so that it keeps one link. */
    private void undoRemoval(long log, UndoRecord record) throws IOException {
        String saved = logDirectory + "/" + log + ".saved/" + FileCalls.name(record.text());
        String path = record.path();
        FileStatus file = files.status(saved).orElse(null);
        if (file != null && files.status(path).map(FileStatus::key).equals(Optional.of(file.key()))) {
            agent.call(Nr.UNLINK, saved); // the call has failed
            return;
        }
        Optional<FileStatus> present = record.isOfVersion1() ? Optional.empty() : fileOf(record, path);
        if (present.filter(found -> progress.serialOf(found).isEmpty()).isPresent()) {
            return; // the same, with a saved copy
        }
        if (file != null && present.isEmpty()) {
            if (!makeRoom(log, record)) {
                removed.take(saved, file, log + "." + record.position() + "-" + FileCalls.name(path));
                return;
            }
            bringBack(record, saved, file);
        }
        if (fileOf(record, path).isEmpty()) {
            others.conflict(path, "cannot return from " + saved);
        } else if ((record.mode() & S_IFMT) == S_IFREG) {
            files.setStatus(path, record.mode(), record.modifiedNanos());
        }
    }

    private void bringBack(UndoRecord record, String saved, FileStatus file) throws IOException {
        if (files.status(FileCalls.parent(record.path()))
                .filter(parent -> parent.device() == file.device())
                .isPresent()) {
            histories.claim(record, file);
            if (files.tryRename(saved, record.path())) {
                return;
            }
        }
        contents.replaceByCopy(record, saved);
    }

    private void restoreDirectory(long log, UndoRecord record) throws IOException {
        String path = record.path();
        Optional<FileStatus> present = files.status(path).filter(file -> file.type() == S_IFDIR);
        boolean isNew = histories.of(record).filter(FileHistory::isNew).isPresent();
        if (present.isEmpty()) {
            if (!makeRoom(log, record)) {
                return;
            }
            agent.require("creating " + path, Nr.MKDIR, path, UNFINISHED_MODE);
        } else if (!record.isOfVersion1()
                && !histories.isFileOf(record, present.get())
                && (present.get().mode() & S_IALLUGO & ~S_ISGID) != UNFINISHED_MODE) {
            // Such a directory may be a lock that another job holds now.
            others.leave(path, "is now a directory of another program", !isNew);
            progress.claim(record.inode(), present.get().inode());
            return;
        }
        FileStatus directory = files.status(path).orElseThrow();
        if (!isNew) {
            notes.add(RollbackNotes.Kind.RECREATED, Long.toString(directory.inode()));
        }
        histories.claim(record, directory);
        agent.call(Nr.CHMOD, path, record.mode() & S_IALLUGO);
    }

    /** Gives a file its old name by rename(2) or link(2). */
    private void restoreName(long log, UndoRecord record, int call) throws IOException {
        if (fileOf(record, record.path()).isPresent()) {
            return;
        }
        if (fileOf(record, record.text()).isEmpty()) {
            others.conflict(record.text(), "was removed or replaced by somebody else");
        } else if (makeRoom(log, record)) {
            agent.require("restoring " + record.path(), call, record.text(), record.path());
        }
    }

    /** A further link among the removed files would outlast the job. */
    private void undoLink(long log, UndoRecord record) throws IOException {
        FileStatus file = fileOf(record, record.path()).orElse(null);
        if (file == null) {
            return;
        }
        if (file.links() > 1) {
            agent.require("removing " + record.path(), Nr.UNLINK, record.path());
        } else if (fileOf(record, record.text()).isPresent()) {
            removed.take(record.path(), file, log + "." + record.position()); // one of the two is a copy
        } else {
            others.leave(record.path(), "is the last name of a file that somebody else has removed", true);
        }
    }

    private void restoreMode(UndoRecord record) {
        if (fileOf(record, record.path()).isPresent()) {
            agent.call(Nr.CHMOD, record.path(), record.mode() & S_IALLUGO);
        }
    }
}
