package org.fulcrum.runtime.linux.proc;

import static org.fulcrum.runtime.abi.Rlimit.PRIO_PROCESS;

import java.util.Collection;
import java.util.Iterator;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Kernel;

/** Sets the nice value of threads (setpriority(2)). On Linux, each thread has its own nice value. */
public final class Niceness {
    /** The nice value with the lowest priority. */
    public static final int LOWEST = 19;

    /** Nice value of a node's runtime. The scheduler gives such a thread the weight of nine ordinary threads. */
    private static final int RUNTIME = -10;

    /** The system call getpriority returns this number minus the nice value. */
    private static final int ORIGIN = 20;

    private Niceness() {}

    /** Sets the nice value of the calling platform thread and of all threads that it starts later. */
    public static void setForThisThread(int nice) {
        set(0, nice);
    }

    /** Returns the nice value of a thread; 0 if the thread has ended. */
    public static int of(int tid) {
        long result = Kernel.call(Nr.GETPRIORITY, PRIO_PROCESS, tid);
        return Kernel.failed(result) ? 0 : (int) (ORIGIN - result);
    }

    /** Sets the nice value of a thread, if the kernel allows this. */
    public static void set(int tid, int nice) {
        Kernel.call(Nr.SETPRIORITY, PRIO_PROCESS, tid, nice);
    }

    /**
     * Gives all threads of this runtime priority over the programs of its node. Keeps a nice value other than 0,
     * because an administrator has chosen it. Returns false if the kernel refuses.
     */
    public static boolean raiseRuntime() {
        int pid = (int) ProcessHandle.current().pid();
        if (of(pid) == 0) {
            ProcFs.threads(pid).forEach(tid -> set(tid, RUNTIME));
        }
        return of(pid) != 0;
    }

    /** Returns the lowest nice value of some threads if it is above 0, and otherwise 0. */
    public static int lowestAboveZero(Collection<Integer> tids) {
        int lowest = tids.isEmpty() ? 0 : Integer.MAX_VALUE;
        for (Iterator<Integer> tid = tids.iterator(); lowest > 0 && tid.hasNext(); ) {
            lowest = Math.clamp(of(tid.next()), 0, lowest);
        }
        return lowest;
    }
}
