package org.fulcrum.runtime.slurm.requeue;

import java.time.Duration;
import java.util.List;
import org.fulcrum.runtime.slurm.Recent;
import org.fulcrum.runtime.slurm.SiteReservations;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.fulcrum.runtime.slurm.SlurmPartition;
import org.fulcrum.runtime.slurm.SlurmSettings;
import org.fulcrum.runtime.work.NodeClock;

/** The answers of the controller that the handovers of a node share. Thread-safe. */
record ClusterFacts(
        Recent<SlurmSettings> settings,
        Recent<List<SlurmPartition>> partitions,
        Recent<List<SlurmNode>> nodes,
        Recent<SiteReservations> reservations,
        Recent<List<SlurmJob>> pending) {
    /** A drain uses answers of this age. The order of a person gets new ones. */
    static final Duration SHARED_AGE = Duration.ofSeconds(3);

    ClusterFacts(NodeClock clock, SlurmController slurm, Recent.Question<SlurmSettings> settings) {
        this(
                new Recent<>(clock, settings),
                new Recent<>(clock, slurm::partitions),
                new Recent<>(clock, slurm::nodes),
                new Recent<>(clock, () -> SiteReservations.read(slurm)),
                new Recent<>(clock, () -> slurm.jobs("--states=PENDING")));
    }
}
