package org.fulcrum.runtime.job.protection;

import static org.fulcrum.runtime.abi.OpenFlags.O_APPEND;
import static org.fulcrum.runtime.abi.OpenFlags.O_CREAT;
import static org.fulcrum.runtime.abi.OpenFlags.O_NOFOLLOW;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.KernelException;

/** What a rollback has done so far. A file has one line per fact, so that any node can continue the rollback. */
final class RollbackProgress implements AutoCloseable {
    private static final Pattern LINE = Pattern.compile("(done|same) (-?[0-9]{1,19}) (-?[0-9]{1,19})\\.");

    private final UserAgent agent;
    private final String path;
    private final int fd;
    private final Map<Long, Long> positionsByLog = new HashMap<>();
    private final Map<Long, Set<Long>> replacements = new HashMap<>();
    private final Set<Long> changed = new HashSet<>();

    RollbackProgress(UserAgent agent, String path) {
        this.agent = agent;
        this.path = path;
        agent.read(path)
                .lines()
                .map(LINE::matcher)
                .filter(Matcher::matches)
                .forEach(line -> add(line.group(1), Long.parseLong(line.group(2)), Long.parseLong(line.group(3))));
        fd = agent.require("opening " + path, Nr.OPEN, path, O_WRONLY | O_CREAT | O_APPEND | O_NOFOLLOW, 0600);
    }

    private void add(String kind, long first, long second) {
        if (kind.equals("done")) {
            positionsByLog.merge(first, second, Math::min);
        } else {
            replacements.computeIfAbsent(first, _ -> new HashSet<>()).add(second);
            changed.add(second);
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

    @Override
    public void close() {
        agent.call(Nr.CLOSE, fd);
    }
}
