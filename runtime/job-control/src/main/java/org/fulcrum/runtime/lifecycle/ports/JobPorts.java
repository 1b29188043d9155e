package org.fulcrum.runtime.lifecycle.ports;

import java.util.Optional;
import java.util.function.Supplier;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.lifecycle.JobController;
import org.fulcrum.runtime.lifecycle.Observations;
import org.fulcrum.runtime.scheduling.JobDrainOrder;
import org.fulcrum.runtime.work.NodeClock;
import org.fulcrum.runtime.work.Workers;

/**
 * All that the steps of a node's jobs use. A simulation passes models.
 *
 * @param moves the engine. Moves, checkpoints and resumes must use {@link #engine}
 * @param store empty without a checkpoint directory
 * @param drainOrder returns the order with which all jobs must leave
 */
public record JobPorts(
        String self,
        NodeClock clock,
        Workers workers,
        JobController controller,
        Observations observations,
        JobMoves moves,
        JobProcesses jobs,
        SiteNodes site,
        Optional<StoreListing> store,
        Supplier<Optional<JobDrainOrder>> drainOrder) {
    /** Returns the engine for the calls that freeze or build a job. */
    public EngineTurns engine() {
        return new EngineTurns(controller, moves);
    }
}
