package org.fulcrum.runtime.job.increment;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.runtime.linux.agent.ProcessId;

/** The increments of the protected jobs of this node. They end with the runtime. Thread-safe. */
public final class NodeIncrements {
    private record Stored(String directory, JobIncrements increments) {}

    private final Map<ProcessId, Stored> byKeeper = new ConcurrentHashMap<>();

    /**
     * Takes the increments of a job for a checkpoint. Unless they are put back, the next checkpoint writes everything.
     * So does a checkpoint into another directory.
     */
    public JobIncrements take(ProcessId keeper, String directory) {
        Stored stored = byKeeper.remove(keeper);
        if (stored != null && !stored.directory.equals(directory)) {
            stored.increments.close();
            return new JobIncrements();
        }
        return stored == null ? new JobIncrements() : stored.increments;
    }

    /** Keeps the increments for the next checkpoint. */
    public void putBack(ProcessId keeper, String directory, JobIncrements increments) {
        byKeeper.put(keeper, new Stored(directory, increments));
        if (!keeper.isAlive()) {
            drop(keeper);
        }
    }

    /** Ends the tracking of a job's writes. The kernel allows only one tracker per process. */
    public void drop(ProcessId keeper) {
        Optional.ofNullable(byKeeper.remove(keeper)).ifPresent(stored -> stored.increments.close());
    }
}
