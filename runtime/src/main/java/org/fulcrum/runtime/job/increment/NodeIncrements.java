package org.fulcrum.runtime.job.increment;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.runtime.linux.agent.ProcessId;

/** The increments of the protected jobs of this node. They end with the runtime. Thread-safe. */
public final class NodeIncrements {
    private final Map<ProcessId, JobIncrements> byKeeper = new ConcurrentHashMap<>();

    /**
     * Takes the increments of a job for a checkpoint. Unless they are put back, the next checkpoint writes everything.
     */
    public JobIncrements take(ProcessId keeper) {
        return Objects.requireNonNullElseGet(byKeeper.remove(keeper), JobIncrements::new);
    }

    /** Keeps the increments for the next checkpoint. */
    public void putBack(ProcessId keeper, JobIncrements increments) {
        byKeeper.put(keeper, increments);
        if (!keeper.isAlive()) {
            drop(keeper);
        }
    }

    /** Ends the tracking of a job's writes. The kernel allows only one tracker per process. */
    public void drop(ProcessId keeper) {
        take(keeper).close();
    }
}
