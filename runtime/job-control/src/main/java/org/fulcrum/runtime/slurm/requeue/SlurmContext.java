package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.examination.FileOpening;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.lifecycle.JobController;
import org.fulcrum.runtime.lifecycle.ports.JobPorts;
import org.fulcrum.runtime.lifecycle.ports.JobProcesses;
import org.fulcrum.runtime.lifecycle.ports.StoredImages;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmFaultPoint;
import org.fulcrum.runtime.slurm.SlurmSettings;
import org.fulcrum.runtime.slurm.allocation.LocalSlurm;
import org.fulcrum.runtime.slurm.allocation.SlurmAllocation;
import org.fulcrum.runtime.slurm.requeue.ticket.TotalTime;
import org.fulcrum.runtime.slurm.timeout.TimeWish;
import org.fulcrum.runtime.work.NodeClock;

/** The parts of the node that all steps of Slurm jobs use. Thread-safe. */
record SlurmContext(JobPorts ports, SlurmPorts slurmPorts, StoredImages images, ClusterFacts cluster)
        implements RequeueFacts {
    @Override
    public String self() {
        return ports.self();
    }

    @Override
    public NodeClock clock() {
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

    @Override
    public SlurmController slurm() {
        return slurmPorts.slurm();
    }

    LocalSlurm local() {
        return slurmPorts.local();
    }

    @Override
    public Optional<SlurmAllocation> allocationOf(Job job) {
        return local().allocationOf(job);
    }

    @Override
    public Set<Integer> members(Job job) {
        return jobs().members(job);
    }

    @Override
    public String script(SlurmSettings settings, String slurmId) {
        return local().script(settings, slurmId);
    }

    @Override
    public Optional<String> openingObstacle(Job job, List<FileOpening> files) throws IOException {
        return moves().openingObstacle(job, files);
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

    TotalTime totalTimeOf(SlurmAllocation allocation, String comment) {
        return TotalTime.of(
                TimeWish.TOTAL_TIME.valueIn(allocation::variable, comment),
                slurmPorts.rules().get().maxTotalTime(),
                canStore());
    }

    void reached(SlurmFaultPoint point) {
        slurmPorts.faults().accept(point);
    }
}
