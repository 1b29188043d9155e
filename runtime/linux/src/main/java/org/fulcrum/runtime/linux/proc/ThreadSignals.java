package org.fulcrum.runtime.linux.proc;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGPIPE;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGXFSZ;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds signals that were sent to one specific thread of a deputy (tgkill(2), F_OWNER_TID). The deputy's listener takes
 * only signals for the whole process. So these signals stay pending until the program is at home. Not thread-safe.
 */
public final class ThreadSignals {
    /** Max number of threads that are checked per call. */
    private static final int MAX_THREADS = 64;

    /** Signals that mirror threads receive because of the calls that they make. They are ignored here. */
    private static final long MIRROR_SIGNALS =
            Signals.bit(Signals.CANCEL) | Signals.bit(SIGPIPE) | Signals.bit(SIGXFSZ);

    private final int pid;
    private final Map<Integer, Long> seen = new HashMap<>();
    private int next;

    /** Creates an instance for the threads of a deputy. */
    public ThreadSignals(int pid) {
        this.pid = pid;
    }

    /**
     * Returns whether a signal is pending that was already pending when its thread was last checked. No thread of the
     * deputy takes such a signal.
     */
    public boolean arePending() {
        List<Integer> threads = List.copyOf(ProcFs.threads(pid));
        boolean found = false;
        for (int i = 0; i < Math.min(MAX_THREADS, threads.size()); i++) {
            int tid = threads.get(next++ % threads.size());
            long pending = ProcFs.statusMask(tid, "SigPnd") & ~MIRROR_SIGNALS;
            Long previous = pending == 0 ? seen.remove(tid) : seen.put(tid, pending);
            found |= previous != null && (previous & pending) != 0;
        }
        return found;
    }
}
