package org.fulcrum.runtime.job.protection;

import static org.fulcrum.runtime.abi.OpenFlags.O_APPEND;
import static org.fulcrum.runtime.abi.OpenFlags.O_CREAT;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;

/**
 * The progress of a rollback. Its files have one line per fact, so that any node can continue the rollback. An attempt
 * that has not ended in order may be on a node that is only cut off. The next attempt then begins a further file.
 */
final class RollbackProgress implements AutoCloseable {
    private static final Pattern LINE =
            Pattern.compile("(begin|end|done|same|file|approved) (-?[0-9]{1,19}) (-?[0-9]{1,19})\\.");
    private static final long MAX_BYTES = 1L << 30;
    private static final int MAX_FILES = 100;

    private final UserAgent agent;
    private final EntryFile file;
    private final int fd;
    private final Map<Long, Long> positionsByLog = new HashMap<>();
    private final Set<Replacement> replacements = new HashSet<>();
    private final Map<Long, Long> serialsByKey = new HashMap<>();
    private final Set<Long> approved = new HashSet<>();
    private final Set<Long> changed = new HashSet<>();

    /** The part of {@link #changed} that the latest file names. */
    private final Set<Long> changedLately = new HashSet<>();

    private boolean hasEarlierAttempt;
    private boolean isUnderWay;

    private record Replacement(long recorded, long present) {}

    /** Begins an attempt. If an earlier attempt may still make a step, first waits for its deadline. */
    RollbackProgress(UserAgent agent, String firstPath, RollbackDeadline deadline) throws IOException {
        this.agent = agent;
        int last = load(firstPath);
        if (isUnderWay) {
            deadline.outlastPrevious();
            last = load(firstPath) + 1;
            changedLately.clear();
        }
        file = new EntryFile(agent, pathOf(firstPath, last));
        fd = file.open(O_WRONLY | O_CREAT | O_APPEND);
        // A node that takes the lease after the next check will find this line.
        store("begin", 0, 0);
    }

    private static String pathOf(String firstPath, int number) {
        return number == 0 ? firstPath : firstPath + "-" + number;
    }

    /** Reads all files, and returns the number of the last one. */
    private int load(String firstPath) {
        Optional<FileStatus> unusedRefresh = FileStatus.fromServer(agent, FileCalls.parent(firstPath));
        for (int number = 0; ; number++) {
            if (FileStatus.lookUp(agent, pathOf(firstPath, number)).isEmpty()) {
                return Math.max(0, number - 1);
            }
            changedLately.clear();
            EntryFile earlier = new EntryFile(agent, pathOf(firstPath, number));
            earlier.requireValid(number < MAX_FILES);
            earlier.read('\n', MAX_BYTES, text -> {
                Matcher line = LINE.matcher(text);
                if (line.matches()) {
                    hasEarlierAttempt = true;
                    add(line.group(1), Long.parseLong(line.group(2)), Long.parseLong(line.group(3)));
                    earlier.requireValid(
                            positionsByLog.size() + replacements.size() + serialsByKey.size() + approved.size()
                                    <= 2 * FileHistories.MAX_FILES);
                }
            });
        }
    }

    private void add(String kind, long first, long second) {
        switch (kind) {
            case "done" -> positionsByLog.merge(first, second, Math::min);
            case "same" -> {
                replacements.add(new Replacement(first, second));
                changed.add(second);
                changedLately.add(second);
            }
            case "file" -> serialsByKey.put(second, first);
            case "approved" -> approved.add(first);
            default -> isUnderWay = kind.equals("begin");
        }
    }

    /** Each line begins with a line break, because a crash may have cut off the previous one. */
    private void write(String kind, long first, long second) {
        file.writeTo(fd, "\n" + kind + " " + first + " " + second + ".");
        add(kind, first, second);
    }

    private void store(String kind, long first, long second) {
        write(kind, first, second);
        agent.require("writing " + file.path(), Nr.FDATASYNC, fd);
    }

    boolean isFirstAttempt() {
        return !hasEarlierAttempt;
    }

    /** Returns whether an attempt has changed a name. */
    boolean hasSteps() {
        return !positionsByLog.isEmpty();
    }

    /** Notes which file of the logs a present file stands for. {@link #claim} must follow. */
    void identify(long serial, FileStatus present) {
        write("file", serial, keyOf(present));
    }

    /** Returns which file of the logs a file stands for, if the rollback has created or changed it. */
    Optional<Long> serialOf(FileStatus present) {
        return Optional.ofNullable(serialsByKey.get(keyOf(present)));
    }

    private static long keyOf(FileStatus present) {
        return present.inode() ^ Long.reverse(present.bornNanos());
    }

    /** Stores that a file has no other writer. Its state no longer shows that when its rollback has begun. */
    void approve(long serial) {
        if (!isApproved(serial)) {
            store("approved", serial, 0);
        }
    }

    boolean isApproved(long serial) {
        return approved.contains(serial);
    }

    boolean isDone(long log, long position) {
        return position > positionsByLog.getOrDefault(log, Long.MAX_VALUE);
    }

    /** Stores that all records behind a position are undone. */
    void reach(long log, long position) {
        store("done", log, position);
    }

    /** Returns whether an inode of today stands for the inode of a record. */
    boolean isSame(long recorded, long present) {
        return recorded == present || replacements.contains(new Replacement(recorded, present));
    }

    /** Stores that an inode stands for the inode of a record, and that the rollback itself changes this file. */
    void claim(long recorded, long present) {
        store("same", recorded, present);
    }

    boolean isClaimed(long present) {
        return changed.contains(present);
    }

    /** Returns whether the rollback has claimed a file since the last attempt that has not ended in order. */
    boolean isClaimedLately(long present) {
        return changedLately.contains(present);
    }

    /** Stores that this attempt makes no further step, and that all its writes are on the disk. */
    void end() {
        store("end", 0, 0);
    }

    @Override
    public void close() {
        agent.call(Nr.CLOSE, fd);
    }
}
