package org.fulcrum.runtime.job.protection;

import static org.fulcrum.runtime.abi.OpenFlags.O_APPEND;
import static org.fulcrum.runtime.abi.OpenFlags.O_CREAT;
import static org.fulcrum.runtime.abi.OpenFlags.O_NOFOLLOW;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.KernelException;

/**
 * The progress of a rollback. Its files have one line per fact, so that any node can continue the rollback. An attempt
 * that has not ended in order may be on a node that is only cut off. The next attempt then begins a further file.
 */
final class RollbackProgress implements AutoCloseable {
    private static final Pattern LINE = Pattern.compile("(begin|end|done|same) (-?[0-9]{1,19}) (-?[0-9]{1,19})\\.");

    private final UserAgent agent;
    private final String path;
    private final int fd;
    private final Map<Long, Long> positionsByLog = new HashMap<>();
    private final Map<Long, Set<Long>> replacements = new HashMap<>();
    private final Set<Long> changed = new HashSet<>();

    /** The part of {@link #changed} that the latest file names. */
    private final Set<Long> changedLately = new HashSet<>();

    private boolean isUnderWay;

    /** Begins an attempt. If an earlier attempt may still make a step, first waits for its deadline. */
    RollbackProgress(UserAgent agent, String firstPath, RollbackDeadline deadline) throws IOException {
        this.agent = agent;
        int last = load(firstPath);
        if (isUnderWay) {
            deadline.outlastPrevious();
            last = load(firstPath) + 1;
            changedLately.clear();
        }
        path = pathOf(firstPath, last);
        fd = agent.require("opening " + path, Nr.OPEN, path, O_WRONLY | O_CREAT | O_APPEND | O_NOFOLLOW, 0600);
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
            if (FileStatus.fromServer(agent, pathOf(firstPath, number)).isEmpty()) {
                return Math.max(0, number - 1);
            }
            changedLately.clear();
            agent.read(pathOf(firstPath, number))
                    .lines()
                    .map(LINE::matcher)
                    .filter(Matcher::matches)
                    .forEach(line -> add(line.group(1), Long.parseLong(line.group(2)), Long.parseLong(line.group(3))));
        }
    }

    private void add(String kind, long first, long second) {
        switch (kind) {
            case "done" -> positionsByLog.merge(first, second, Math::min);
            case "same" -> {
                replacements.computeIfAbsent(first, _ -> new HashSet<>()).add(second);
                changed.add(second);
                changedLately.add(second);
            }
            default -> isUnderWay = kind.equals("begin");
        }
    }

    /** Each line begins with a line break, because a crash may have cut off the previous one. */
    private void store(String kind, long first, long second) {
        String line = "\n" + kind + " " + first + " " + second + ".";
        if (agent.require("writing " + path, Nr.WRITE, fd, line, line.length()) < line.length()) {
            throw new KernelException("writing " + path, Errno.ENOSPC);
        }
        agent.require("writing " + path, Nr.FDATASYNC, fd);
        add(kind, first, second);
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
        return recorded == present
                || replacements.getOrDefault(recorded, Set.of()).contains(present);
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
