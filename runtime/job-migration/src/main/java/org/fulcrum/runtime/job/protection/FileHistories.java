package org.fulcrum.runtime.job.protection;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.linux.agent.FileStatus;

/**
 * Connects the records of undo logs with the files that exist now. A log of version 1 has no observations, so its files
 * are known only by their inode numbers.
 */
final class FileHistories {
    /** Twice the number of files in one log. */
    static final int MAX_FILES = 2 << 20;

    private final RollbackProgress progress;
    private final Map<Long, FileHistory> bySerial = new HashMap<>();
    private final Map<Long, List<FileHistory>> byInode = new HashMap<>();
    private final Set<Long> unsettledNames = new HashSet<>();

    FileHistories(RollbackProgress progress) {
        this.progress = progress;
    }

    /** Takes the records in the order in which they were written. */
    void add(long log, UndoRecord record) throws JobRefused {
        switch (record.kind()) {
            case CREATED -> unsettledNames.add(record.serial());
            case SETTLED -> unsettledNames.remove(record.serial());
            case OBSERVED -> observe(record.serial(), Observation.of(record));
            default -> of(record).ifPresent(history -> history.noteChange(log, record));
        }
        if (bySerial.size() + unsettledNames.size() > MAX_FILES) {
            throw new JobRefused(Obstacle.STORAGE, "its undo logs have more than " + MAX_FILES + " files");
        }
    }

    private void observe(long serial, Observation seen) {
        FileHistory history = bySerial.get(serial);
        boolean isFirstInLog = history == null;
        if (history == null) {
            List<FileHistory> earlier = byInode.computeIfAbsent(seen.inode(), _ -> new ArrayList<>(1));
            history = earlier.stream()
                    .filter(file -> file.continuesWith(seen))
                    .findAny()
                    .orElseGet(() -> new FileHistory(serial, seen));
            earlier.removeIf(file -> file.last().device() == seen.device());
            earlier.add(history);
            bySerial.put(serial, history);
        }
        history.add(seen, isFirstInLog);
    }

    Optional<FileHistory> of(UndoRecord record) {
        return Optional.ofNullable(bySerial.get(record.serial()));
    }

    /** Returns the history of a present file, which may be a copy that the rollback has made. */
    Optional<FileHistory> of(FileStatus file) {
        return progress.serialOf(file)
                .map(bySerial::get)
                .or(() -> byInode.getOrDefault(file.inode(), List.of()).stream()
                        .filter(history -> history.mayBe(file))
                        .max(Comparator.comparing(history -> history.isAsObserved(file))));
    }

    /** Returns whether a present file stands for the file of a record. */
    boolean isFileOf(UndoRecord record, FileStatus file) {
        return of(record)
                .map(history -> progress.serialOf(file)
                        .map(serial -> serial == history.serial())
                        .orElseGet(() -> history.mayBe(file)))
                .orElseGet(() -> progress.isSame(record.inode(), file.inode()));
    }

    /** Returns whether a file at the name of a record can be one that the job has created just before its crash. */
    boolean isUnobservedCreation(UndoRecord record, FileStatus file) {
        return record.isOfVersion1()
                || unsettledNames.contains(record.serial())
                        && progress.serialOf(file).isEmpty()
                        && of(file).map(history -> history.mayBeReplacedBy(file, record))
                                .orElse(true);
    }

    /** Stores that a present file stands for the file of a record, and that the rollback itself changes it. */
    void claim(UndoRecord record, FileStatus file) {
        of(record).ifPresent(history -> progress.identify(history.serial(), file));
        progress.claim(record.inode(), file.inode());
    }
}
