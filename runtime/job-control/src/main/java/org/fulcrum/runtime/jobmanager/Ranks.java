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

    private final Map<ProcessId, Rank> known = new ConcurrentHashMap<>();

    private record Rank(int number, boolean usesDicom) {}

    /**
     * Returns the rank of a process; -1 if it has none. The answer -1 is never stored, because the process may get its
     * variables later, from execve(2) or from the move that builds it.
     */
    int of(int pid) {
        ProcessId process = ProcessId.of(pid);
        Rank stored = known.get(process);
        if (stored != null) {
            return stored.number;
        }
        Map<String, String> environment = ProcFs.environment(pid);
        int rank = inEnvironment(environment);
        if (rank >= 0) {
            if (known.size() >= MAX_PROCESSES) {
                known.keySet().removeIf(other -> !other.isAlive());
            }
            known.put(
                    process,
                    new Rank(rank, environment.getOrDefault("OMPI_MCA_btl", "").startsWith("dicom")));
        }
        return rank;
    }

    /** Returns whether Open MPI sends the messages of a rank through DiCOM. Call {@link #of} first. */
    boolean usesDicom(int pid) {
        Rank stored = known.get(ProcessId.of(pid));
        return stored != null && stored.usesDicom;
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
