package org.fulcrum.runtime.node.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import org.fulcrum.runtime.jobmanager.JobEvents;
import org.fulcrum.runtime.jobmanager.NodeJobs;

/** The meters of whole jobs. */
record JobMeters(NodeJobs jobs) {
    void bindTo(MeterRegistry registry) {
        Gauge.builder("fulcrum.jobs", jobs::count)
                .description("Jobs whose home is this node.")
                .register(registry);
        Gauge.builder("fulcrum.jobs.in.doubt", jobs::countInDoubt)
                .description("Jobs that stay frozen on this node, because their move is in doubt.")
                .register(registry);
        FunctionCounter.builder("fulcrum.jobs.lost", jobs.events(), JobEvents::losses)
                .description("Jobs that have died with this machine or with their keeper.")
                .register(registry);
        Gauge.builder("fulcrum.jobs.protected", jobs.protection()::count)
                .description("Protected jobs whose home is this node.")
                .register(registry);
        Gauge.builder("fulcrum.jobs.protected.overdue", jobs.protection()::countOverdue)
                .description("Those of them that have got no usable checkpoint for three intervals.")
                .register(registry);
        Gauge.builder("fulcrum.jobs.stored", jobs.storeWatch()::count)
                .description("Jobs in the checkpoint directory; equal on all nodes of a site.")
                .register(registry);
        Gauge.builder("fulcrum.jobs.stored.oldest", jobs.storeWatch()::oldestSeconds)
                .baseUnit("seconds")
                .description("Time for which the oldest of these jobs has been stored.")
                .register(registry);
        for (String outcome : List.of("moved", "refused")) {
            FunctionCounter.builder("fulcrum.job.resumes", jobs.events(), events -> (double) events.resumes(outcome))
                    .tag("result", outcome)
                    .description("Orders to resume a stored job on this node that have ended.")
                    .register(registry);
        }
        for (String outcome : JobEvents.OUTCOMES) {
            FunctionCounter.builder(
                            "fulcrum.job.hibernations", jobs.events(), events -> (double) events.hibernations(outcome))
                    .tag("result", outcome)
                    .description("Orders to store a job of this node that have ended.")
                    .register(registry);
            FunctionCounter.builder("fulcrum.job.moves", jobs.events(), events -> (double) events.moves(outcome))
                    .tag("result", outcome)
                    .description("Moves of jobs from this node that have ended.")
                    .register(registry);
        }
    }
}
