package org.fulcrum.runtime.linux.deputy;

import static org.fulcrum.runtime.abi.Rlimit.PRIO_PROCESS;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.PidNamespace;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Scheduling;
import org.fulcrum.runtime.linux.state.ResourceLimits;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ThreadImage;
import org.fulcrum.runtime.platform.ThreadScheduling;

/**
 * Finds changes that other processes make to the limits and the scheduling of a deputy, as with prlimit(1), taskset(1),
 * renice(1) and chrt(1). Such changes do not reach the body, so the program must come home. The watch compares the
 * deputy with its expected settings: those at the departure, and the program's own changes since then. Thread-safe.
 */
public final class SettingsWatch {
    /** Max number of threads that are checked per call, besides the first thread. */
    private static final int MAX_THREADS = 64;

    private final int pid;
    private final TreeMap<Integer, ThreadScheduling> expected = new TreeMap<>();

    /** The ids on this node, for threads whose program sees another id. */
    private final Map<Integer, Integer> localTids = new HashMap<>();

    private int leader;
    private final Set<Integer> changingThreads = new HashSet<>();
    private List<Long> expectedLimits = new ArrayList<>();
    private int lastCheckedTid;

    /** Creates a watch that expects nothing yet. */
    public SettingsWatch(int pid) {
        this.pid = pid;
    }

    /** Expects the current limits, and the scheduling with which the program leaves home. */
    public synchronized void expectDeparted(ProcessImage image) {
        reset();
        image.threads().forEach(t -> expected.put(t.tid(), t.scheduling()));
    }

    /** Expects the current settings of a deputy that an earlier runtime has left. */
    public synchronized void expectCurrent(Collection<Integer> tids) {
        reset();
        tids.forEach(tid -> expected.put(tid, current(tid)));
    }

    private ThreadScheduling current(int tid) {
        return Scheduling.of(localTids.getOrDefault(tid, tid));
    }

    private void reset() {
        expected.clear();
        localTids.clear();
        leader = PidNamespace.innerId(pid);
        if (PidNamespace.isNested(pid)) {
            ProcFs.threads(pid).forEach(localTid -> localTids.put(PidNamespace.innerId(localTid), localTid));
        }
        changingThreads.clear();
        expectedLimits = new ArrayList<>(ResourceLimits.all(pid));
    }

    /** Adds a new mirror. If another process has changed its parent, the mirror has inherited this change. */
    public synchronized void addThread(int tid, int localTid, int parent) {
        if (localTid != tid) {
            localTids.put(tid, localTid);
        }
        ThreadScheduling ofParent = expected.get(parent);
        expected.put(tid, ofParent != null && hasChanged(parent) ? ofParent : current(tid));
    }

    /** Removes a mirror that ends. */
    public synchronized void removeThread(int tid) {
        expected.remove(tid);
        localTids.remove(tid);
        changingThreads.remove(tid);
    }

    /** Returns whether a forwarded call may change a limit or a nice value. The host repeats such a call. */
    public static boolean isChangedBy(int nr, long[] arguments) {
        return nr == Nr.SETRLIMIT
                || nr == Nr.PRLIMIT64 && arguments[2] != 0
                || nr == Nr.SETPRIORITY && (int) arguments[0] == PRIO_PROCESS;
    }

    /** Pauses the checks while a mirror executes a call for which {@link #isChangedBy} is true. */
    public synchronized void beginOwnChange(int tid) {
        changingThreads.add(tid);
    }

    /** Ends {@link #beginOwnChange}. If the call has succeeded, the value that it has set is expected from now on. */
    public synchronized void endOwnChange(int tid, int nr, long[] arguments, long result) {
        changingThreads.remove(tid);
        if (result != 0) {
            return;
        }
        if (nr == Nr.SETPRIORITY) {
            int target = (int) arguments[1] == 0 ? tid : (int) arguments[1];
            expected.computeIfPresent(target, (t, before) -> withNice(before, current(t)));
        } else if (nr == Nr.SETRLIMIT) {
            expectLimit((int) arguments[0]);
        } else if ((int) arguments[0] == 0 || expected.containsKey((int) arguments[0])) {
            expectLimit((int) arguments[1]);
        }
    }

    private void expectLimit(int resource) {
        List<Long> limits = ResourceLimits.all(pid);
        for (int i = 2 * resource;
                i < Math.min(2 * resource + 2, Math.min(limits.size(), expectedLimits.size()));
                i++) {
            expectedLimits.set(i, limits.get(i));
        }
    }

    /** Returns whether another process has changed a setting. Each call checks the first thread and the next 64. */
    public synchronized boolean findsChange() {
        if (expected.isEmpty() || !changingThreads.isEmpty()) {
            return false;
        }
        boolean found = ResourceLimits.differAway(expectedLimits, ResourceLimits.all(pid)) || hasChanged(leader);
        for (int i = Math.min(MAX_THREADS, expected.size()); i > 0 && !found; i--) {
            Map.Entry<Integer, ThreadScheduling> next = expected.higherEntry(lastCheckedTid);
            lastCheckedTid = next == null ? expected.firstKey() : next.getKey();
            found = lastCheckedTid != leader && hasChanged(lastCheckedTid);
        }
        return found;
    }

    private boolean hasChanged(int tid) {
        ThreadScheduling before = expected.get(tid);
        ThreadScheduling now = current(tid);
        return before != null
                && isKnown(before)
                && isKnown(now)
                && (Scheduling.differInPolicy(before, now)
                        || nice(before) != nice(now)
                        || !Arrays.equals(before.processorMask(), now.processorMask()));
    }

    /**
     * Returns the image of a returning program with the changes that other processes have made. All other settings stay
     * as the program has left them on its host.
     */
    public synchronized ProcessImage keepChangesIn(ProcessImage image) {
        return image.mapThreads(this::withChanges);
    }

    private ThreadImage withChanges(ThreadImage thread) {
        ThreadScheduling before = expected.get(thread.tid());
        ThreadScheduling now = current(thread.tid());
        ThreadScheduling away = thread.scheduling();
        if (before == null || !isKnown(before) || !isKnown(now) || !isKnown(away)) {
            return thread;
        }
        boolean newMask = !Arrays.equals(before.processorMask(), now.processorMask());
        ThreadScheduling merged = new ThreadScheduling(
                (Scheduling.differInPolicy(before, now) ? now : away).attributes(),
                (newMask ? now : away).processorMask(),
                away.timerSlackNanos());
        return thread.withScheduling(withNice(merged, nice(before) != nice(now) ? now : away));
    }

    /** Returns false if the thread had ended when its scheduling was read. */
    private static boolean isKnown(ThreadScheduling scheduling) {
        return scheduling.attributes().length == Scheduling.ATTRIBUTES_BYTES;
    }

    private static int nice(ThreadScheduling scheduling) {
        return Scheduling.attributes(scheduling.attributes()).getInt(Scheduling.NICE);
    }

    private static ThreadScheduling withNice(ThreadScheduling scheduling, ThreadScheduling source) {
        if (!isKnown(scheduling) || !isKnown(source)) {
            return scheduling;
        }
        byte[] attributes = scheduling.attributes().clone();
        Scheduling.attributes(attributes).putInt(Scheduling.NICE, nice(source));
        return new ThreadScheduling(attributes, scheduling.processorMask(), scheduling.timerSlackNanos());
    }
}
