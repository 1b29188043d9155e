package org.fulcrum.runtime.job.protection;

import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.jspecify.annotations.Nullable;

/**
 * Finds the files whose records a crash may have lost, because the guard had a batch open (native-btl/guard/batches.c).
 * These are the job's latest changes, so they are undone first.
 */
final class OpenBatch {
    private final FileHistories histories;
    private final OtherWriters others;
    private final RemovedFiles removed;
    private final Map<Long, String> unsettledDirectories = new HashMap<>();
    private final Set<String> recordedNames = new HashSet<>();
    private @Nullable UndoRecord start;

    OpenBatch(FileHistories histories, OtherWriters others, RemovedFiles removed) {
        this.histories = histories;
        this.others = others;
        this.removed = removed;
    }

    /** Takes the records in the order in which they were written. */
    void add(UndoRecord record) {
        switch (record.kind()) {
            case BATCH -> {
                start = record.number() == 0 ? null : record;
                recordedNames.clear();
            }
            case CREATED -> {
                if (record.isOfMkdir()) {
                    unsettledDirectories.put(record.serial(), record.path());
                }
                if (start != null && recordedNames.size() < FileHistories.MAX_FILES) {
                    recordedNames.add(record.path());
                }
            }
            case SETTLED -> unsettledDirectories.remove(record.serial());
            default -> {}
        }
    }

    /** Sets aside the files in the batch's tree that the log does not know, if the job may have created them. */
    void undo() throws IOException {
        UndoRecord batch = start;
        if (batch == null) {
            return;
        }
        RollbackFiles files = others.files();
        recordedNames.addAll(unsettledDirectories.values());
        Deque<String> unread = new ArrayDeque<>(files.status(batch.path())
                .filter(top -> top.type() == S_IFDIR)
                .map(_ -> List.of(batch.path()))
                .orElse(List.of()));
        List<String> unknownDirectories = new ArrayList<>();
        while (!unread.isEmpty()) {
            files.deadline().suspend();
            for (String path : files.agent().list(unread.remove())) {
                FileStatus file = files.status(path).orElse(null);
                if (file != null && file.type() == S_IFDIR) {
                    unread.add(path);
                    if (isUnknown(path, file, batch)) {
                        unknownDirectories.add(path);
                    }
                } else if (file != null && isUnknown(path, file, batch)) {
                    setAside(path, file);
                }
            }
        }
        for (String path : unknownDirectories.reversed()) {
            files.deadline().renew();
            files.agent().call(Nr.RMDIR, path);
        }
    }

    /** A new file can have the inode number of one that the job has removed, perhaps without a record. */
    private boolean isUnknown(String path, FileStatus file, UndoRecord batch) {
        long createdNanos = file.bornNanos() == 0 ? file.changedNanos() : file.bornNanos();
        return createdNanos >= batch.modifiedNanos()
                && !others.isLate(createdNanos)
                && (others.files().agent().owns(file)
                        || others.files().agent().user().uid() == 0)
                && !recordedNames.contains(path)
                && histories
                        .of(file)
                        .filter(history -> file.type() == S_IFDIR
                                || history.last().pathHash() == path.hashCode()
                                || !history.isNew() && !history.last().has(Observation.Fact.REMOVING))
                        .isEmpty();
    }

    private void setAside(String path, FileStatus file) throws IOException {
        others.files().deadline().renew();
        if (others.files().isLocked(path, file)) {
            others.noteLeft(path);
            return;
        }
        others.notes().add(RollbackNotes.Kind.UNKNOWN, path);
        removed.take(path, file, "unknown." + file.inode() + "." + Integer.toHexString(path.hashCode()));
    }
}
