package org.fulcrum.runtime.guest.running;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.guest.link.CommandQueue;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.RemoteMemory;
import org.fulcrum.runtime.linux.state.UsageReader;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.BodyLayout;
import org.fulcrum.runtime.platform.ProcessorClock;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.Wire;

/**
 * Notices that the program has unmapped a data file, and reports its mappings to the home node. The deputy's mapping
 * would otherwise keep the file open, with its locks and its space. munmap(2) is too frequent to be intercepted. So the
 * mappings are checked before calls that could show the difference, and twice per second. Thread-safe.
 */
public final class MappingWatch {
    /** With more mappings, only calls for locks and space check them. One mapping takes about 3 microseconds. */
    private static final int MAX_CHEAP_MAPPINGS = 16;

    /** Max number of mappings in one periodic check. The next check continues with the other mappings. */
    private static final int MAX_PERIODIC_MAPPINGS = 1024;

    /** F_OFD_GETLK, F_OFD_SETLK, F_OFD_SETLKW and F_SETLEASE: the locks that belong to an open file. */
    private static final Set<Integer> LOCK_COMMANDS = Set.of(36, 37, 38, 1024);

    private final BodyContext context;
    private final CommandQueue commands;
    private final int pid;
    private final NativeMemory word = new NativeMemory(1);
    private final NativeMemory timespec = new NativeMemory(2 * Long.BYTES);
    private final RemoteMemory memory = new RemoteMemory();
    private final AtomicBoolean checking = new AtomicBoolean();

    /** Ranges that the deputy may have mapped before the body, by the tid of the thread that maps them. */
    private final Map<Integer, BodyLayout.Range> unfinished = new HashMap<>();

    private List<Watched> watched = new ArrayList<>();
    private volatile int count;
    private volatile boolean usesLocks;
    private volatile long checkedCpuNanos;
    private int nextIndex;

    private boolean hasReported;

    /**
     * A mapping of a data file.
     *
     * @param link its entry in map_files
     * @param target the file to which the link leads; empty if the body has the bytes as anonymous memory
     */
    private record Watched(long start, long end, Path link, String target) {}

    /** Watches the mappings with which a body has arrived. */
    MappingWatch(BodyContext context, CommandQueue commands, List<Vma> arrived) {
        this.context = context;
        this.commands = commands;
        pid = context.body().localPid();
        watchAll(arrived);
    }

    private static List<Vma> dataFiles(List<Vma> mappings) {
        Set<String> code = mappings.stream()
                .filter(v -> (v.protection() & Vma.EXEC) != 0)
                .map(Vma::path)
                .collect(Collectors.toSet());
        return mappings.stream()
                .filter(v -> v.fileBacked() && !v.mailbox() && isData(v.path()) && !code.contains(v.path()))
                .toList();
    }

    /** Almost all programs map files of the system, such as locales, and nobody locks those. */
    private static boolean isData(String path) {
        return !path.startsWith("/usr/");
    }

    private void watchAll(List<Vma> mappings) {
        dataFiles(mappings).forEach(v -> watch(v.start(), v.end()));
    }

    private void watch(long start, long end) {
        Path link = Path.of("/proc/" + pid + "/map_files/" + Long.toHexString(start) + "-" + Long.toHexString(end));
        watched.add(new Watched(start, end, link, target(link)));
        count = watched.size();
    }

    private static String target(Path link) {
        try {
            return Files.readSymbolicLink(link).toString();
        } catch (IOException noFile) {
            return "";
        }
    }

    private boolean isGone(Watched mapping) {
        return mapping.target().isEmpty()
                ? memory.readTo(pid, mapping.start(), word.address(), 1) < 0
                : !target(mapping.link()).equals(mapping.target());
    }

    /** Records that the home node is asked to map a range. Must precede the request. */
    synchronized void beginMapping(int hostTid, long start, long end) {
        unfinished.put(hostTid, new BodyLayout.Range(start, end));
    }

    /** Ends {@link #beginMapping} after the body has mapped the range, or has failed to. */
    synchronized void endMapping(int hostTid, boolean mapped) {
        BodyLayout.Range range = unfinished.remove(hostTid);
        if (range != null && mapped) {
            // The deputy has lost the mappings that the new one covers.
            watched.removeIf(old -> old.start() >= range.start() && old.end() <= range.end());
            watch(range.start(), range.end());
            if (!isData(watched.getLast().target())) {
                watched.removeLast();
            }
            count = watched.size();
        }
    }

    /** Checks the mappings before a call is forwarded, if the call or another process could notice them. */
    void beforeCall(int nr, long[] arguments) {
        boolean locks = nr == Nr.FLOCK || nr == Nr.FCNTL && LOCK_COMMANDS.contains((int) arguments[1]);
        if (locks) {
            usesLocks = true;
        }
        int mappings = count;
        if (mappings > 0
                && (locks
                        || nr == Nr.STATFS
                        || nr == Nr.FSTATFS
                        || (usesLocks || nr == Nr.CLOSE) && mappings <= MAX_CHEAP_MAPPINGS)) {
            check(mappings);
        }
    }

    /**
     * Starts a periodic check, unless the body has not run since the last one. Must always be called on the same
     * thread.
     */
    public void checkIfBodyHasRun() {
        long cpuNanos = count == 0 ? 0 : UsageReader.nanos(pid, ProcessorClock.EXACT, timespec);
        if (cpuNanos != checkedCpuNanos && checking.compareAndSet(false, true)) {
            // On another thread, because a report waits if the home node does not read.
            commands.runInParallel("check of mappings", context.home().stream(), () -> {
                try {
                    if (check(MAX_PERIODIC_MAPPINGS)) {
                        checkedCpuNanos = cpuNanos;
                    }
                } finally {
                    checking.set(false);
                }
            });
        }
    }

    /** Checks at most {@code max} mappings, and reports a change. Returns whether it has checked all mappings. */
    private synchronized boolean check(int max) {
        if (context.residency().isFrozen()) {
            return false;
        }
        for (int i = Math.min(max, watched.size()); i > 0; i--) {
            nextIndex = (nextIndex + 1) % watched.size();
            if (isGone(watched.get(nextIndex))) {
                report();
                return true;
            }
        }
        return watched.size() <= max;
    }

    /** Reports the mappings now, if the program has unmapped a file. The next host would not know this file. */
    public void beforeMove() {
        boolean unusedComplete = check(Integer.MAX_VALUE);
    }

    /** Reports the mappings again, because a restarted home node may have missed a report. */
    public synchronized void repeatReport() {
        if (hasReported) {
            report();
        }
    }

    private void report() {
        List<Vma> mappings;
        try {
            mappings = ProcFs.mappings(pid);
        } catch (IOException ended) {
            return;
        }
        if (mappings.isEmpty()) {
            return; // the body is ending
        }
        hasReported = true;
        context.home()
                .trySend(Frames.MAPPINGS, 0, Wire.layout(new BodyLayout(mappings, List.copyOf(unfinished.values()))));
        watched = new ArrayList<>(watched.stream()
                .filter(old -> old.target().isEmpty() && !isGone(old))
                .toList());
        count = watched.size();
        watchAll(mappings);
    }
}
