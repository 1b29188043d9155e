package org.fulcrum.runtime.linux.proc;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * Translates between the ids of threads on this node and the ids that their program sees. They differ if the program
 * has its own PID namespace, as in a container (pid_namespaces(7)). Images and frames contain the ids that the program
 * sees, except in the key of a process. Thread-safe.
 */
public final class PidNamespace {
    private PidNamespace() {}

    private static List<String> ids(int localTid) {
        return List.of(ProcFs.status(localTid, "NSpid")
                .orElse(Integer.toString(localTid))
                .split("\\s+"));
    }

    /** Returns whether a process is in a PID namespace below that of this runtime. */
    public static boolean isNested(int pid) {
        return ids(pid).size() > 1;
    }

    /** Returns the id that the program sees for a thread. Returns {@code localTid} if the thread has ended. */
    public static int innerId(int localTid) {
        return Integer.parseInt(ids(localTid).getLast());
    }

    /** Returns the id that one process sees for another, which is in its namespace or below. 0 if there is none. */
    public static int idSeenBy(int viewer, int pid) {
        int level = ids(viewer).size() - 1;
        List<String> ids = ids(pid);
        return level < ids.size() ? Integer.parseInt(ids.get(level)) : 0;
    }

    /** Returns the ids that some threads of a process have in its own namespace. */
    public static List<Integer> innerIds(int pid, Collection<Integer> localTids) {
        return isNested(pid)
                ? localTids.stream().map(PidNamespace::innerId).distinct().toList()
                : List.copyOf(localTids);
    }

    /** Returns the id on this node of the thread that a program knows as {@code tid}; 0 if there is none. */
    public static int localId(int pid, int tid) {
        // The search starts with the highest id, because the wanted thread is often the newest.
        return ProcFs.threads(pid).stream()
                .sorted(Comparator.reverseOrder())
                .filter(localTid -> innerId(localTid) == tid)
                .findFirst()
                .orElse(0);
    }
}
