package org.fulcrum.runtime.slurm.node;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the nodes of Slurm jobs. A job keeps its id when it is requeued or shrinks, so an answer is used for only 30
 * s. Thread-safe.
 */
final class Allocations {
    private static final Logger LOG = LoggerFactory.getLogger(Allocations.class);
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Asks Slurm for the nodes of a job. */
    interface Controller {
        /** Returns empty if the job is not running. */
        Optional<Set<String>> nodesOf(String slurmId) throws IOException;
    }

    private record Answer(Set<String> nodes, long nanos) {}

    private final Map<String, Answer> answers = AwayProcesses.latestJobs();
    private final Controller controller;
    private final LongSupplier clock;

    Allocations(Controller controller, LongSupplier clock) {
        this.controller = controller;
        this.clock = clock;
    }

    /** Returns the nodes of a job. May wait for the controller. While it gives no answer, the last answer applies. */
    Set<String> current(String slurmId) {
        Answer last = answers.get(slurmId);
        if (last == null || clock.getAsLong() - last.nanos >= MAX_AGE_NANOS) {
            try {
                controller
                        .nodesOf(slurmId)
                        .ifPresent(nodes -> answers.put(slurmId, new Answer(nodes, clock.getAsLong())));
            } catch (IOException failed) {
                LOG.debug("the nodes of Slurm job {} are unknown: {}", slurmId, failed.getMessage());
                if (last != null) {
                    answers.put(slurmId, new Answer(last.nodes, clock.getAsLong()));
                }
            }
        }
        return known(slurmId);
    }

    /** Returns the last answer, without waiting. */
    Set<String> known(String slurmId) {
        Answer last = answers.get(slurmId);
        return last == null ? Set.of() : last.nodes;
    }
}
