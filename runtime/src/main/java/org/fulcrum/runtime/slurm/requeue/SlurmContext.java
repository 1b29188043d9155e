package org.fulcrum.runtime.slurm.requeue;

import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.lifecycle.JobController;
import org.fulcrum.runtime.lifecycle.ports.JobPorts;
import org.fulcrum.runtime.lifecycle.ports.JobProcesses;
import org.fulcrum.runtime.lifecycle.ports.StoredImages;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.allocation.LocalSlurm;
import org.fulcrum.runtime.slurm.allocation.SlurmAllocation;
import org.fulcrum.runtime.work.NodeClock;

/** The parts of the node that all steps of Slurm jobs use. Thread-safe. */
record SlurmContext(JobPorts ports, SlurmPorts slurmPorts, StoredImages images, ClusterFacts cluster) {
    String self() {
        return ports.self();
    }

    NodeClock clock() {
        return ports.clock();
    }

    JobController controller() {
        return ports.controller();
    }

    JobMoves moves() {
        return ports.moves();
    }

    JobProcesses jobs() {
        return ports.jobs();
    }

    SlurmController slurm() {
        return slurmPorts.slurm();
    }

    LocalSlurm local() {
        return slurmPorts.local();
    }

    Tickets tickets() {
        return new Tickets(slurm(), clock());
    }

    SlurmPeers peers() {
        return new SlurmPeers(ports.site(), Caller.runtimeOf(self()));
    }

    boolean areLeaving() {
        return ports.drainOrder().get().isPresent();
    }

    boolean canStore() {
        return ports.store().isPresent();
    }

    TotalTime totalTimeOf(SlurmAllocation allocation) {
        return TotalTime.of(
                allocation.variable(TotalTime.VARIABLE),
                slurmPorts.rules().get().maxTotalTime(),
                canStore());
    }

    void reached(SlurmFaultPoint point) {
        slurmPorts.faults().accept(point);
    }
}
