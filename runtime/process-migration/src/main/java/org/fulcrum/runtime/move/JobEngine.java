package org.fulcrum.runtime.move;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.move.process.ManagedProcesses;
import org.fulcrum.runtime.move.rules.Admission;
import org.fulcrum.runtime.move.rules.EngineSettings;
import org.fulcrum.runtime.move.rules.MoveEstimate;
import org.fulcrum.runtime.move.steps.DeputyChanges;
import org.fulcrum.runtime.move.steps.MoveActivities;
import org.fulcrum.runtime.move.steps.MoveContext;

/** The migration of whole jobs, as the engine for single processes sees it. */
public interface JobEngine extends AutoCloseable {
    /** Creates the job engine from the parts that both engines share. */
    interface Factory<J extends JobEngine> {
        /** Returns the job engine. {@code bringHome} starts the homecoming of a process. */
        J create(
                EngineSettings settings,
                MoveContext moves,
                Admission admission,
                ManagedProcesses processes,
                MoveEstimate estimate,
                MoveActivities activities,
                DeputyChanges deputies,
                IntFunction<CompletableFuture<MoveResult>> bringHome)
                throws IOException;
    }

    /** Returns whether a process must not migrate alone now. */
    boolean owns(int pid);

    @Override
    void close();
}
