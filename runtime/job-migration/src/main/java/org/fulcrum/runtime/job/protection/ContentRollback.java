package org.fulcrum.runtime.job.protection;

import static org.fulcrum.runtime.abi.FileControl.SEEK_END;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR;
import static org.fulcrum.runtime.abi.OpenFlags.W_OK;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.examination.SqliteFiles;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UncachedFile;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.jspecify.annotations.Nullable;

/** Undoes the records about the bytes, the size, the mode and the time of regular files. */
final class ContentRollback {
    private final UserAgent agent;
    private final RollbackFiles files;
    private final RollbackProgress progress;
    private final Rollback.Options options;
    private final FileHistories histories;
    private final OtherWriters others;
    private final RemovedFiles removed;

    /** The files that stay as they are. A lock that ends meanwhile must not lead to half a rollback. */
    private final Set<FileHistory> left = new HashSet<>();

    /** The file whose content the latest records have changed. */
    private @Nullable Content content;

    private record Content(String path, long inode, long serial, UncachedFile opened) {
        int fd() {
            return opened.fd();
        }
    }

    ContentRollback(FileHistories histories, OtherWriters others, RemovedFiles removed) {
        this.histories = histories;
        this.others = others;
        this.removed = removed;
        files = others.files();
        progress = others.progress();
        options = others.options();
        agent = files.agent();
    }

    void undo(long log, UndoRecord record) throws IOException {
        Content file = open(record).orElse(null);
        if (file == null) {
            return;
        }
        if (record.kind() == UndoRecord.Kind.STATUS) {
            keepBytes(log, record, file, Long.MAX_VALUE);
            agent.require("restoring " + file.path, Nr.FTRUNCATE, file.fd(), record.number());
            finishFile();
            files.setStatus(file.path, record.mode(), record.modifiedNanos());
        } else if (!hasBytes(file.fd(), record)) {
            byte[] old = record.data();
            keepBytes(log, record, file, record.number() + old.length);
            for (int done = 0; done < old.length; ) {
                done += agent.require(
                        "restoring " + file.path,
                        Nr.PWRITE64,
                        file.fd(),
                        Arrays.copyOfRange(old, done, old.length),
                        old.length - done,
                        record.number() + done);
            }
        }
    }

    /** Returns empty if the file stays as it is. */
    private Optional<Content> open(UndoRecord record) throws IOException {
        String path = record.path();
        if (content != null && content.equals(new Content(path, record.inode(), record.serial(), content.opened))) {
            return Optional.of(content);
        }
        finishFile();
        Optional<FileHistory> history = histories.of(record);
        if (history.filter(left::contains).isPresent()) {
            return Optional.empty();
        }
        boolean isOnlyRead =
                history.filter(known -> !known.isWritten() && !known.isOpen()).isPresent();
        FileStatus file = files.status(path)
                .filter(found -> histories.isFileOf(record, found))
                .orElse(null);
        if (file == null) {
            others.leave(path, "was removed or replaced by somebody else", !isOnlyRead);
            return Optional.empty();
        }
        // Times are coarse, so only the bytes prove that the job has written nothing.
        if (isOnlyRead && isAsRecorded(record, file)) {
            return Optional.empty();
        }
        if (!others.mayUndo(path, file, history)) {
            history.ifPresent(left::add);
            return Optional.empty();
        }
        if (!progress.isClaimedLately(file.inode())) {
            claim(record, file);
        }
        history.ifPresent(known -> progress.approve(known.serial()));
        content = new Content(path, record.inode(), record.serial(), files.open(path, O_RDWR));
        return Optional.of(content);
    }

    private boolean isAsRecorded(UndoRecord record, FileStatus file) {
        if (record.kind() == UndoRecord.Kind.STATUS) {
            return file.size() == record.number() && file.modifiedNanos() == record.modifiedNanos();
        }
        try (UncachedFile opened = UncachedFile.open(agent, record.path(), 0)) {
            return hasBytes(opened.fd(), record);
        }
    }

    private boolean hasBytes(int fd, UndoRecord record) {
        byte[] old = record.data();
        ByteBuffer present = struct(old.length);
        return agent.call(Nr.PREAD64, fd, present, old.length, record.number()) == old.length
                && Arrays.equals(head(present, old.length), old);
    }

    /** A client of NFS that was cut off sends its pages when it returns. They cannot reach a copy. */
    private void claim(UndoRecord record, FileStatus file) throws IOException {
        String path = record.path();
        boolean wasInterrupted = progress.isClaimed(file.inode());
        if (options.isHomeOff() && !wasInterrupted || !options.isOnFileServer().test(path)) {
            agent.call(Nr.UNLINK, draftOf(record)); // of an attempt before the home was off
            histories.claim(record, file);
        } else if (SqliteFiles.isDatabase(agent, path) || agent.call(Nr.ACCESS, FileCalls.parent(path), W_OK) != 0) {
            others.conflict(
                    path,
                    "cannot be replaced by a copy, and "
                            + (wasInterrupted
                                    ? "a node that has begun the rollback may still write to it"
                                    : "the job's last node may write to it until that node has rebooted"));
            histories.claim(record, file);
        } else {
            replaceByCopy(record, path);
        }
    }

    private static String draftOf(UndoRecord record) {
        return FileCalls.parent(record.path()) + "/.fulcrum-rollback-" + Long.toUnsignedString(record.inode());
    }

    /** Puts the copy of a file at the path of a record. */
    void replaceByCopy(UndoRecord record, String source) throws IOException {
        String draft = draftOf(record);
        try {
            files.copy(source, draft);
        } catch (KernelException e) {
            agent.call(Nr.UNLINK, draft);
            throw e;
        }
        histories.claim(record, files.status(draft).orElseThrow());
        agent.require("restoring " + record.path(), Nr.RENAME, draft, record.path());
    }

    private void keepBytes(long log, UndoRecord record, Content file, long limit) throws IOException {
        long end = Math.min(limit, agent.call(Nr.LSEEK, file.fd(), 0, SEEK_END));
        if (record.number() < end) {
            others.noteLoss(
                    file.path,
                    histories.of(record).map(FileHistory::isShareable).orElse(true));
            removed.keepBytes(
                    file.path, file.fd(), log + "." + Long.toUnsignedString(file.inode), record.number(), end);
        }
    }

    /** Writes the latest file to its disk. */
    void finishFile() throws IOException {
        if (content != null) {
            sync();
            files.deadline().renew();
        }
    }

    /** Like {@link #finishFile}, but no step may follow. */
    void sync() {
        Content last = content;
        content = null;
        if (last != null) {
            files.syncAndClose(last.opened, last.path);
        }
    }
}
