package org.fulcrum.runtime.node.requeue;

import java.time.Duration;
import java.util.List;
import org.fulcrum.runtime.slurm.Recent;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.fulcrum.runtime.slurm.SlurmPartition;
import org.fulcrum.runtime.slurm.SlurmSettings;

/** The answers of the controller that the handovers of a node share. Thread-safe. */
record ClusterFacts(
        Recent<SlurmSettings> settings, Recent<List<SlurmPartition>> partitions, Recent<List<SlurmNode>> nodes) {
    /** A drain uses answers of this age. The order of a person gets new ones. */
    static final Duration SHARED_AGE = Duration.ofSeconds(3);

    ClusterFacts() {
        this(
                new Recent<>(SlurmController::settings),
                new Recent<>(SlurmController::partitions),
                new Recent<>(SlurmController::nodes));
    }
}
