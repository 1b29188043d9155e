package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.FileControl.F_OFD_SETLK;
import static org.fulcrum.runtime.abi.FileControl.F_RDLCK;
import static org.fulcrum.runtime.abi.FileControl.F_SETLK;
import static org.fulcrum.runtime.abi.FileControl.F_UNLCK;
import static org.fulcrum.runtime.abi.FileControl.F_WRLCK;
import static org.fulcrum.runtime.abi.FileControl.LOCK_EX;
import static org.fulcrum.runtime.abi.FileControl.LOCK_NB;
import static org.fulcrum.runtime.abi.FileControl.LOCK_SH;
import static org.fulcrum.runtime.abi.FileControl.LOCK_UN;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import java.util.List;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.Holder;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.Numbered;

/**
 * A lock that a process holds through a descriptor.
 *
 * @param length number of bytes; 0 means up to any end of the file
 */
public record FileLock(
        @Numbered(1) Kind kind,
        @Numbered(2) int descriptor,
        @Numbered(3) boolean exclusive,
        @Numbered(4) long start,
        @Numbered(5) long length) {
    /** The kinds of locks, named as in /proc/locks. */
    public enum Kind {
        FLOCK,
        POSIX,
        OFDLCK
    }

    /**
     * Reads lines such as {@code lock: 1: POSIX ADVISORY WRITE 712 08:01:5391 0 EOF}. Returns whether there are any.
     */
    static boolean read(Description file, HoldingReader job) throws Unmovable {
        boolean any = false;
        for (Holder holder : file.holders()) {
            for (List<String> words : holder.info("lock")) {
                if (!words.get(2).equals("ADVISORY")) {
                    throw new Unmovable(Obstacle.DESCRIPTOR, "has a lease");
                }
                if (job.outsiders().shares(file) || job.outsiders().waitsForLock(words.get(5))) {
                    throw new Unmovable(
                            Obstacle.DESCRIPTOR, "has a lock that a process outside the job shares or waits for");
                }
                long start = Long.parseLong(words.get(6));
                long length = words.get(7).equals("EOF") ? 0 : Long.parseLong(words.get(7)) - start + 1;
                job.locksOf(holder.pid())
                        .add(new FileLock(
                                Kind.valueOf(words.get(1)),
                                holder.number(),
                                words.get(3).equals("WRITE"),
                                start,
                                length));
                any = true;
            }
        }
        return any;
    }

    /** Makes a stopped process take or release this lock. */
    public void set(TracedProcess process, boolean takes) {
        SystemCalls calls = SystemCalls.in(process, process.leader());
        String action = "locking " + FileCalls.link(RUNTIME, "/proc/" + process.pid() + "/fd/" + descriptor);
        if (kind == Kind.FLOCK) {
            int type = exclusive ? LOCK_EX : LOCK_SH;
            calls.require(action, Nr.FLOCK, descriptor, takes ? type | LOCK_NB : LOCK_UN);
        } else {
            int type = exclusive ? F_WRLCK : F_RDLCK;
            calls.require(
                    action,
                    Nr.FCNTL,
                    descriptor,
                    kind == Kind.POSIX ? F_SETLK : F_OFD_SETLK,
                    FileCalls.lock(takes ? type : F_UNLCK, start, length));
        }
    }
}
