package org.fulcrum.runtime.job.protection;

import java.io.IOException;
import java.util.function.Consumer;
import org.fulcrum.runtime.linux.memory.StagedMemory;
import org.fulcrum.runtime.precopy.RunningProcess;

/**
 * Lets the runtime stop processes of a running job, which its guard may trace. A process has only one tracer.
 * Thread-safe.
 */
public final class SharedTracing {
    private final Guard guard;
    private int stops;

    /** Serves the job of a guard. */
    public SharedTracing(Guard guard) {
        this.guard = guard;
    }

    /** Returns a process that the guard releases for each stop. */
    public RunningProcess wrap(RunningProcess process) {
        return new RunningProcess() {
            @Override
            public int localPid() {
                return process.localPid();
            }

            @Override
            public boolean whileStopped(Consumer<StagedMemory.Calls> work) throws IOException {
                beginStop();
                try {
                    return process.whileStopped(work);
                } finally {
                    endStop();
                }
            }
        };
    }

    private synchronized void beginStop() {
        if (stops == 0) {
            guard.pauseTracing();
        }
        stops++;
    }

    private synchronized void endStop() {
        if (--stops == 0) {
            guard.resumeTracing();
        }
    }
}
