package org.fulcrum.runtime.jobmanager;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.proc.ProcFs;

/** Knows the MPI ranks of processes. Stores each rank, because a program may overwrite its environment. Thread-safe. */
final class Ranks {
    private static final List<String> VARIABLES = List.of("OMPI_COMM_WORLD_RANK", "PMIX_RANK", "PMI_RANK");
    private static final int MAX_PROCESSES = 16_384;

    private final Map<ProcessId, Integer> known = new ConcurrentHashMap<>();

    /**
     * Returns the rank of a process; -1 if it has none. The answer -1 is never stored, because the process may get its
     * variables later, from execve(2) or from the move that builds it.
     */
    int of(int pid) {
        ProcessId process = ProcessId.of(pid);
        Integer stored = known.get(process);
        if (stored != null) {
            return stored;
        }
        int rank = inEnvironment(ProcFs.environment(pid));
        if (rank >= 0) {
            if (known.size() >= MAX_PROCESSES) {
                known.keySet().removeIf(other -> !other.isAlive());
            }
            known.put(process, rank);
        }
        return rank;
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
