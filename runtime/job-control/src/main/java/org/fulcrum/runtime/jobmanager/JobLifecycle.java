package org.fulcrum.runtime.jobmanager;

import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.lifecycle.JobOperation;
import org.fulcrum.runtime.lifecycle.Observations;
import org.fulcrum.runtime.lifecycle.parts.PartTransfer;
import org.fulcrum.runtime.lifecycle.parts.PartTransfers;
import org.fulcrum.runtime.lifecycle.ports.JobPorts;
import org.fulcrum.runtime.slurm.requeue.Requeues;
import org.fulcrum.runtime.slurm.requeue.SlurmJobs;
import org.fulcrum.runtime.slurm.requeue.SlurmPorts;
import org.fulcrum.runtime.slurm.room.RoomMaker;
import org.fulcrum.runtime.wire.RecordStore;

/**
 * The observers and steps that a node's controller uses. A real node and a simulated one connect them in the same way.
 */
record JobLifecycle(
        JobPorts ports,
        JobMover mover,
        JobDrain drain,
        SlurmJobs slurm,
        RoomMaker rooms,
        StoredJobs stored,
        StoreWatch storeWatch,
        ProtectionStarts protectionStarts,
        ProtectedJobs protection,
        PartTransfers partTransfers) {
    /**
     * The other parts of the node.
     *
     * @param awaitsReboot tests whether a job would soon have to leave a node again
     * @param drainedBy returns who has ordered the drain
     */
    record Parts(
            JobEvents events,
            UnguardedJobs unguarded,
            RecordStore<PartTransfer> partTransfers,
            StoreWatch.Fence fence,
            JobMoveTimes times,
            Predicate<String> awaitsReboot,
            Supplier<String> drainedBy,
            IntFunction<String> userNames) {}

    static JobLifecycle connect(JobPorts ports, SlurmPorts slurmPorts, Parts parts) {
        ImageSteps images = new ImageSteps(
                ports, new JobTargets(ports.clock(), ports.site()::openNodes, parts.awaitsReboot), parts.events);
        Requeues requeues = new Requeues(ports, slurmPorts, images);
        JobTargets otherNodes = new JobTargets(
                ports.clock(),
                () -> ports.site().openNodes().stream()
                        .filter(node -> !node.name().equals(ports.self()))
                        .toList(),
                parts.awaitsReboot);
        JobMover mover = new JobMover(
                ports,
                job -> parts.unguarded.transportOf(job, requeues.transportOf(job)),
                otherNodes,
                parts.times,
                parts.events::moveEnded);
        SlurmJobs slurm = new SlurmJobs(requeues, mover::evict);
        StoreWatch storeWatch = new StoreWatch(images, slurm.stored(), parts.fence);
        ProtectionStarts starts = new ProtectionStarts(images, slurm.protection(), parts.unguarded);
        return new JobLifecycle(
                ports,
                mover,
                new JobDrain(mover, parts.drainedBy),
                slurm,
                new RoomMaker(ports, slurmPorts, parts.awaitsReboot, parts.events.gains()),
                new StoredJobs(ports, images, parts.userNames, slurm.stored()),
                storeWatch,
                starts,
                new ProtectedJobs(ports, parts.events, starts, slurm.protection(), storeWatch),
                new PartTransfers(ports, parts.partTransfers));
    }

    /** Slurm is first, because the other rules must see the handovers of the previous daemon. */
    void start() {
        slurm.start();
        rooms.start();
        drain.start();
        storeWatch.start();
        protection.start();
        partTransfers.start();
    }

    /** Must precede the start of a job at its new home. */
    void arrived(Job job) {
        slurm.arrived(job);
        ports.observations().request(Observations.Kind.GUARDS);
    }

    /** Freezes no further job, because the daemon stops. Handovers continue until the controller is closed. */
    void pause() {
        Stream.of(JobOperation.DRAIN, JobOperation.RESTART, JobOperation.QUEUE_CHECK, JobOperation.PROTECTION)
                .forEach(ports.controller()::removeRule);
        Stream.of(Observations.Kind.DRAIN, Observations.Kind.STORE, Observations.Kind.GUARDS, Observations.Kind.QUEUE)
                .forEach(ports.observations()::stop);
    }
}
