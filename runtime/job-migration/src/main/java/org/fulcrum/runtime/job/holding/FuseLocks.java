package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.FileControl.F_GETLK;
import static org.fulcrum.runtime.abi.FileControl.F_OFD_GETLK;
import static org.fulcrum.runtime.abi.FileControl.F_UNLCK;
import static org.fulcrum.runtime.abi.FileControl.F_WRLCK;
import static org.fulcrum.runtime.abi.OpenFlags.O_PATH;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.Holder;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.proc.ProcFs;

/**
 * Finds the locks of a job on a file of FUSE. Only the file server knows such locks, so /proc does not list them.
 *
 * @param descriptions all of the job's descriptions of the file
 */
record FuseLocks(List<Description> descriptions) {
    private static final int MAX_LOCKS = 1_000;
    private static final int CONFIRMATIONS = 10;
    private static final int PID = 24;

    /** Bytes of a file, from {@code first} to {@code last}. */
    private record Range(long first, long last) {
        static final Range ALL = new Range(0, Long.MAX_VALUE);

        long length() {
            return last == Long.MAX_VALUE ? 0 : last - first + 1;
        }
    }

    /** A lock of any process on any node. */
    private record Found(Range range, boolean exclusive, int pid) {
        Held heldBy(Holder holder, FileLock.Kind kind) {
            return new Held(holder.pid(), new FileLock(kind, holder.number(), exclusive, range.first, range.length()));
        }
    }

    /** A lock, and the process of the job that has it. */
    record Held(int pid, FileLock lock) {}

    /** Adds the locks of a description to those of their processes. Returns whether there are any. */
    static boolean read(Description file, HoldingReader job) throws Unmovable {
        boolean mayHaveLocks = file.status().type() == S_IFREG && (file.flags() & O_PATH) == 0 && job.isOnFuse(file);
        if (!mayHaveLocks) {
            return false;
        }
        List<Description> alike = job.descriptions().stream()
                .filter(other -> (other.flags() & O_PATH) == 0
                        && other.status().key().equals(file.status().key()))
                .toList();
        List<Held> locks = new FuseLocks(alike).heldThrough(file);
        if (!locks.isEmpty() && job.outsiders().shares(file)) {
            throw new Unmovable(Obstacle.DESCRIPTOR, "has a lock that a process outside the job shares");
        }
        locks.forEach(held -> job.locksOf(held.pid()).add(held.lock()));
        return !locks.isEmpty();
    }

    /** Returns the locks that a new home must take through one of the descriptions. */
    List<Held> heldThrough(Description file) throws Unmovable {
        List<Held> locks = new ArrayList<>();
        for (Found lock : list(file)) {
            Optional<Description> owner =
                    descriptions.stream().filter(other -> owns(other, lock)).findFirst();
            if (owner.isEmpty()) {
                holderOf(lock)
                        .filter(file.holders()::contains)
                        .ifPresent(holder -> locks.add(lock.heldBy(holder, FileLock.Kind.POSIX)));
            } else if (owner.get().index() == file.index()) {
                FileLock.Kind kind = lock.range.equals(Range.ALL) ? FileLock.Kind.FLOCK : FileLock.Kind.OFDLCK;
                locks.add(lock.heldBy(file.first(), kind));
            }
        }
        return locks;
    }

    /**
     * A description does not conflict with its own locks. Another process may release its lock between two questions,
     * so the answers must stay the same.
     */
    private static boolean owns(Description file, Found lock) {
        return IntStream.range(0, CONFIRMATIONS)
                .allMatch(_ -> conflict(file, F_OFD_GETLK, lock.range).isEmpty()
                        && conflict(file, F_GETLK, lock.range).equals(Optional.of(lock)));
    }

    /** Returns a descriptor through which the owner of a lock can take it. A server may name a thread as the owner. */
    private Optional<Holder> holderOf(Found lock) {
        int pid = ProcFs.status(lock.pid, "Tgid").map(Integer::valueOf).orElse(0);
        return descriptions.stream()
                .filter(lock.exclusive ? Description::writes : Description::reads)
                .flatMap(file -> file.holders().stream())
                .filter(holder -> holder.pid() == pid)
                .findFirst();
    }

    /** The server reports one lock per question, so the bytes before and after each lock need further questions. */
    private static List<Found> list(Description file) throws Unmovable {
        List<Found> locks = new ArrayList<>();
        Deque<Range> open = new ArrayDeque<>(List.of(Range.ALL));
        while (!open.isEmpty()) {
            Range asked = open.pop();
            conflict(file, F_GETLK, asked).ifPresent(lock -> {
                locks.add(lock);
                if (lock.range.first > asked.first) {
                    open.push(new Range(asked.first, lock.range.first - 1));
                }
                if (lock.range.last < asked.last) {
                    open.push(new Range(lock.range.last + 1, asked.last));
                }
            });
            if (locks.size() > MAX_LOCKS) {
                throw new Unmovable(Obstacle.DESCRIPTOR, "has more than " + MAX_LOCKS + " locks");
            }
        }
        return locks;
    }

    private static Optional<Found> conflict(Description file, int command, Range range) {
        ByteBuffer lock = FileCalls.lock(F_WRLCK, range.first, range.length());
        if (RUNTIME.call(Nr.FCNTL, file.fd(), command, lock) != 0 || lock.getShort(0) == F_UNLCK) {
            return Optional.empty();
        }
        long start = lock.getLong(Long.BYTES);
        long length = lock.getLong(2 * Long.BYTES);
        Range locked = new Range(start, length == 0 ? Long.MAX_VALUE : start + length - 1);
        return Optional.of(new Found(locked, lock.getShort(0) == F_WRLCK, lock.getInt(PID)));
    }
}
