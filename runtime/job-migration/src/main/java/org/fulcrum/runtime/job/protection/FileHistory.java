package org.fulcrum.runtime.job.protection;

import static org.fulcrum.runtime.abi.StatLayout.S_IFMT;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.fulcrum.runtime.job.protection.Observation.Fact;
import org.fulcrum.runtime.linux.agent.FileStatus;

/** The changes of one file since the checkpoint, whatever its names were. */
final class FileHistory {
    private static final int MAX_OTHER_WRITES = 16;

    private final long serial;
    private final boolean isNew;
    private Observation last;
    private boolean hasContent;
    private boolean isWritten;
    private boolean isShareable;
    private boolean hasHadBytes;
    private long firstChangeLog = Long.MAX_VALUE;
    private long firstChangePosition;
    private List<Long> sizesByOthers = List.of();

    FileHistory(long serial, Observation first) {
        this.serial = serial;
        last = first;
        isNew = first.has(Fact.NEW);
        hasContent = isNew && (first.mode() & S_IFMT) == S_IFREG;
    }

    /** The guard forgets its files at the start of a log. So it cannot compare the first observation in a later log. */
    void add(Observation next, boolean isFirstInLog) {
        boolean differs = next.size() != last.size()
                || next.modifiedNanos() != last.modifiedNanos()
                || last.commits() != 0 && next.commits() > last.commits();
        boolean isByOther = next.has(Fact.OTHER_WRITER) || isFirstInLog && differs && !isOpen();
        if (endsLastWriteByOther(next)) {
            sizesByOthers = withSize(sizesByOthers.subList(0, sizesByOthers.size() - 1), next);
        } else if (isByOther && hasContent && sizesByOthers.size() < MAX_OTHER_WRITES) {
            sizesByOthers = withSize(sizesByOthers, next);
        }
        isWritten |= next.has(Fact.WRITTEN) || differs && isOpen() && !isByOther;
        isShareable |= next.has(Fact.SHAREABLE);
        hasHadBytes |= next.size() > 0;
        last = next;
    }

    private static List<Long> withSize(List<Long> sizes, Observation next) {
        return Stream.concat(sizes.stream(), Stream.of(next.size())).toList();
    }

    /**
     * A write sets the file's time before its size, and may wait for the disk in between. So the guard can see one
     * write twice. Times in whole seconds, as on Lustre, cannot tell two writes apart.
     */
    private boolean endsLastWriteByOther(Observation next) {
        return last.has(Fact.OTHER_WRITER)
                && !sizesByOthers.isEmpty()
                && sizesByOthers.getLast() == last.size()
                && next.size() > last.size()
                && next.modifiedNanos() == last.modifiedNanos()
                && next.modifiedNanos() % TimeUnit.SECONDS.toNanos(1) != 0;
    }

    /** Notes a record that a rollback must undo. Saved content includes the earlier writes of others. */
    void noteChange(long log, UndoRecord record) {
        hasContent |= record.isOfContent();
        if (log < firstChangeLog) {
            firstChangeLog = log;
            firstChangePosition = record.position();
        }
    }

    /** Returns whether a rollback must still undo a change of this file when it has reached a position. */
    boolean isNeededBefore(long log, long position) {
        return firstChangeLog < log || firstChangeLog == log && firstChangePosition < position;
    }

    /** Returns whether the first observation in a later log concerns this file. */
    boolean continuesWith(Observation next) {
        return !next.has(Fact.NEW)
                && next.device() == last.device()
                && mayBe(next.inode(), next.mode(), next.bornNanos());
    }

    /** Returns false if a present file is certainly another one. */
    boolean mayBe(FileStatus file) {
        return mayBe(file.inode(), file.mode(), file.bornNanos());
    }

    private boolean mayBe(long inode, int mode, long bornNanos) {
        return !last.has(Fact.GONE)
                && inode == last.inode()
                && (mode & S_IFMT) == (last.mode() & S_IFMT)
                && FileStatus.mayBeSameBirth(bornNanos, last.bornNanos());
    }

    /** Returns whether a file for which {@link #mayBe} is true may also be a successor with the same inode number. */
    boolean mayBeReplacedBy(FileStatus file, UndoRecord atName) {
        return last.has(Fact.REMOVING)
                && (atName.isOfFreeName()
                        || atName.path().hashCode() != last.pathHash()
                        || !isAsObserved(file) && !isOpen());
    }

    boolean isAsObserved(FileStatus file) {
        return file.size() == last.size() && file.modifiedNanos() == last.modifiedNanos();
    }

    /** A crash can lose the last writes of the job. So only a later or larger state shows a further write. */
    boolean isOlderThan(FileStatus file) {
        return file.size() > last.size() || file.modifiedNanos() > last.modifiedNanos();
    }

    long serial() {
        return serial;
    }

    Observation last() {
        return last;
    }

    boolean isNew() {
        return isNew;
    }

    /** Returns whether a rollback would remove this regular file, or restore its content. */
    boolean hasContent() {
        return hasContent;
    }

    /** Returns whether the job could write the file at its crash. */
    boolean isOpen() {
        return last.has(Fact.OPEN);
    }

    boolean isWritten() {
        return isWritten;
    }

    boolean isShareable() {
        return isShareable;
    }

    boolean hasHadBytes() {
        return hasHadBytes;
    }

    /** Returns the file's sizes after the first 16 writes of other programs that the guard has noticed. */
    List<Long> sizesByOthers() {
        return sizesByOthers;
    }
}
