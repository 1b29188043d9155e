package org.fulcrum.runtime.node.jobs;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.runtime.linux.proc.ProcFs;

/** Knows the MPI ranks of processes. Stores them, because a deputy has no environment. Thread-safe. */
final class Ranks {
    private static final List<String> VARIABLES = List.of("OMPI_COMM_WORLD_RANK", "PMIX_RANK", "PMI_RANK");
    private static final int MAX_PROCESSES = 16_384;

    private record Known(long startTicks, int rank) {}

    private final Map<Integer, Known> byPid = new ConcurrentHashMap<>();

    /** Returns the rank of a process; -1 if it has none. */
    int of(int pid) {
        long startTicks = ProcFs.startTime(pid).orElse(-1L);
        Known known = byPid.get(pid);
        if (known == null || known.startTicks != startTicks) {
            if (byPid.size() >= MAX_PROCESSES) {
                byPid.entrySet()
                        .removeIf(e -> e.getValue().rank < 0 || !ProcFs.isAlive(e.getKey(), e.getValue().startTicks));
            }
            known = new Known(startTicks, inEnvironment(ProcFs.environment(pid)));
            byPid.put(pid, known);
        }
        return known.rank;
    }

    /**
     * Checks a process without a rank again, because it may have been seen before its execve(2) or while it was built.
     */
    boolean isRank(int pid) {
        byPid.computeIfPresent(pid, (_, known) -> known.rank < 0 ? null : known);
        return of(pid) >= 0;
    }

    private static int inEnvironment(Map<String, String> environment) {
        return VARIABLES.stream()
                .map(name -> environment.getOrDefault(name, ""))
                .filter(value -> value.matches("[0-9]{1,9}"))
                .mapToInt(Integer::parseInt)
                .findFirst()
                .orElse(-1);
    }
}
