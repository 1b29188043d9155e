package org.fulcrum.runtime.jobmanager;

import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.api.operator.Jobs;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.api.request.PartStep;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Protection;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.job.store.CheckpointPeers;
import org.fulcrum.runtime.jobmanager.fence.Fencing;
import org.fulcrum.runtime.lifecycle.Observations;
import org.fulcrum.runtime.lifecycle.parts.PartTransfer;
import org.fulcrum.runtime.lifecycle.parts.PartTransfers;
import org.fulcrum.runtime.lifecycle.ports.JobPorts;
import org.fulcrum.runtime.scheduling.JobDrainOrder;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.slurm.requeue.SlurmJobs;
import org.fulcrum.runtime.slurm.requeue.SlurmPorts;
import org.fulcrum.runtime.wire.RecordStore;

/** Gives a simulation the real steps of one daemon. */
public final class LifecycleUnderTest {
    private final JobLifecycle lifecycle;

    /** Connects the steps as a node does. */
    public LifecycleUnderTest(
            JobPorts ports,
            SlurmPorts slurm,
            RecordStore<UnguardedJobs.Request> unguarded,
            RecordStore<PartTransfer> transfers,
            Fencing fencing,
            Predicate<String> awaitsReboot) {
        lifecycle = JobLifecycle.connect(
                ports,
                slurm,
                new JobLifecycle.Parts(
                        new JobEvents(_ -> {}, (_, _) -> {}),
                        new UnguardedJobs(unguarded),
                        transfers,
                        fencing::tend,
                        new JobMoveTimes(Stream::empty),
                        awaitsReboot,
                        () -> "root",
                        _ -> "ann"));
    }

    public void start() {
        lifecycle.start();
        lifecycle
                .ports()
                .observations()
                .start(
                        Observations.Kind.DRAIN,
                        () -> lifecycle.drain().observe().map(_ -> Duration.ofMillis(500)));
    }

    public void drainOrdered() {
        lifecycle.drain().reset();
        lifecycle.slurm().forgetFailures();
        lifecycle.ports().observations().request(Observations.Kind.DRAIN);
    }

    public void arrived(Job job) {
        lifecycle.arrived(job);
    }

    public PartTransfers partTransfers() {
        return lifecycle.partTransfers();
    }

    public SlurmJobs slurm() {
        return lifecycle.slurm();
    }

    public ProtectionStarts protectionStarts() {
        return lifecycle.protectionStarts();
    }

    public List<NodeNeed> needs() {
        return lifecycle.drain().needs(lifecycle.ports().drainOrder().get().isPresent());
    }

    public List<JobDrainPlan.Step> plan(JobDrainOrder order) {
        return lifecycle.drain().plan(order, JobTargets.RebootTurn.NONE, id -> id);
    }

    public MoveResult move(Job job, String to) throws OperatorException {
        return lifecycle
                .mover()
                .move(new JobMover.Order(
                        job,
                        to,
                        new JobMoves.Options(false, false, MoveTiming.DEFAULT, MoveCause.ORDER),
                        "ann",
                        JobMover.Origin.PERSON,
                        ""));
    }

    public MoveResult checkpoint(Job job) {
        return lifecycle.protection().checkpoint(job);
    }

    public MoveResult joinCheckpoint(Job part, CheckpointPeers peers) {
        return lifecycle.protection().join(part, peers);
    }

    public MoveResult guardPart(Job part, Protection wanted, boolean isLate) {
        return protectionStarts().guardPart(part, wanted, isLate);
    }

    /** Carries out an order that one node sends to another. */
    public <R> R carryOut(JobRequest<R> request, Caller caller) throws OperatorException {
        return request.cast(
                switch (request) {
                    case PartStep<R> part
                    when part.action() instanceof JobAction.Hibernate ->
                        move(
                                lifecycle
                                        .ports()
                                        .jobs()
                                        .jobOf(part.pid())
                                        .orElseThrow(
                                                () -> new OperatorException(Jobs.BUSY_CODE, "the job has just moved")),
                                Job.STORAGE);
                    case PartStep<R> part
                    when part.action() instanceof JobAction.Resume resume ->
                        lifecycle.stored().resume(part.job(), resume, caller);
                    case JobRequest.HandOver handOver -> slurm().handOver(handOver, caller.node());
                    case JobRequest.StoreParts parts -> slurm().storeParts(parts);
                    case JobRequest.MoveForRoom move -> new RoomMoves(lifecycle.mover(), _ -> true).move(move, caller);
                    case JobRequest.ListRooms list -> lifecycle.rooms().decisions(list, caller);
                    case JobRequest.MakeRoom room -> lifecycle.rooms().apply(room, caller);
                    default -> throw new IllegalArgumentException(request.toString());
                });
    }
}
