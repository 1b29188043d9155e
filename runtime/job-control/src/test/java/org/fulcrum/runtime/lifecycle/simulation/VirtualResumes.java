package org.fulcrum.runtime.lifecycle.simulation;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobFaultPoint;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.barrier.BarrierLink;
import org.fulcrum.runtime.job.barrier.RestartFollower;
import org.fulcrum.runtime.job.barrier.RestartLeader;
import org.fulcrum.runtime.job.image.NumberedCodec;
import org.fulcrum.runtime.job.move.JobMessage;
import org.fulcrum.runtime.job.move.JobStorage;
import org.fulcrum.runtime.job.store.CheckpointHome;
import org.fulcrum.runtime.job.store.RestartPeers;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.log.Failures;

/** Takes jobs out of the checkpoint directory. */
record VirtualResumes(VirtualDaemon daemon) implements JobStorage {
    @Override
    public MoveResult resume(StoreEntry entry, ResumeOptions options) throws OperatorException {
        Job job = entry.label().orElseThrow().job();
        Optional<Reason> refusal = daemon.cluster.ownerOf(job).hasChangedFile
                ? Optional.of(Obstacle.CHANGED_FILE.blocker("a file has changed"))
                : daemon.moves.refusal(job);
        return (refusal.isPresent() ? refusal : restart(entry, options))
                .<MoveResult>map(reason -> new MoveResult.Refused(List.of(reason)))
                .orElse(new MoveResult.Moved(
                        new MoveCost(Job.STORAGE, daemon.machine.name, VirtualMachine.JOB_BYTES, 1, 1)));
    }

    @Override
    public void end(StoreEntry entry, int signal) throws OperatorException {
        Optional<Reason> failure = takeOut(entry, true, RestartPeers.NONE);
        if (failure.isPresent()) {
            throw new OperatorException(failure.get().code(), failure.get().text());
        }
    }

    private Optional<Reason> restart(StoreEntry entry, ResumeOptions options) throws OperatorException {
        StoredJob label = entry.label().orElseThrow();
        if (label.parts().isEmpty()) {
            return takeOut(entry, false, RestartPeers.NONE);
        }
        try (RestartLeader peers = new RestartLeader(new VirtualBarrierPorts(daemon), label, options)) {
            Optional<Reason> failure = takeOut(entry, false, peers);
            if (failure.isEmpty()) {
                peers.release();
            }
            return failure;
        }
    }

    private Optional<Reason> takeOut(StoreEntry entry, boolean endsJob, RestartPeers peers) throws OperatorException {
        StoredJob label = entry.label().orElseThrow();
        VirtualMoves.Side side;
        try {
            side = daemon.moves.admit(
                    label.job(), entry.jobId() + "-" + daemon.cluster.nextNumber(), Job.STORAGE, entry.name());
        } catch (IOException e) {
            return Optional.of(Obstacle.TARGET.blocker(Failures.describe(e)));
        }
        side.endsJob = endsJob;
        Reason failure = Obstacle.BUSY.blocker("another node has taken the job");
        try {
            VirtualStore.Image image = takeLease(side);
            if (!endsJob) {
                prepare(side, image, label);
                peers.begin(new CheckpointHome(side.moveId, side.image, side.copy.job.epoch()));
                daemon.moves.build(side);
                peers.meet(side.moveId, () -> {});
            }
            daemon.moves.succeed(side);
        } catch (IOException e) {
            failure = JobRefused.reasonOf(e, Obstacle.TARGET);
        }
        daemon.moves.leave(side);
        return daemon.moves.outcome(side) ? Optional.empty() : Optional.of(failure);
    }

    /** Builds a further part for the node that restarts its job. */
    void restartPart(BarrierLink link, JobMessage.RestartPart request) throws IOException {
        Job part = NumberedCodec.decode(StoredJob.class, request.label()).job();
        RestartFollower peers =
                new RestartFollower(new VirtualBarrierPorts(daemon), link, part.atNextHome(), request.home());
        Optional<Reason> refusal = daemon.moves.refusal(part);
        if (refusal.isEmpty()) {
            VirtualMoves.Side side = daemon.moves.admit(
                    part,
                    part.id() + "-" + daemon.cluster.nextNumber(),
                    Job.STORAGE,
                    request.home().image());
            side.copy.restarts = daemon.cluster.machines.stream()
                    .flatMap(machine ->
                            Stream.ofNullable(machine.moves.get(request.home().moveId())))
                    .findFirst()
                    .orElseThrow()
                    .copy
                    .restarts;
            try {
                daemon.moves.build(side);
                peers.meet(side.moveId, () -> {});
                daemon.moves.succeed(side);
                daemon.moves.commit(side);
            } catch (IOException e) {
                refusal = Optional.of(JobRefused.reasonOf(e, Obstacle.TARGET));
            }
            daemon.moves.leave(side);
        }
        peers.report(refusal.<MoveResult>map(reason -> new MoveResult.Refused(List.of(reason)))
                .orElse(new MoveResult.Moved(new MoveCost(Job.STORAGE, daemon.machine.name, 1, 1, 1))));
    }

    private VirtualStore.Image takeLease(VirtualMoves.Side side) throws IOException {
        daemon.reachStore();
        Optional<VirtualStore.Image> image = daemon.cluster.store.get(side.image);
        ImageLease taken = image.map(found -> found.lease)
                .filter(lease ->
                        lease.node().isEmpty() || daemon.site.storingNodes().indexOf(lease.node()) <= 0)
                .flatMap(lease -> lease.takenBy(side.moveId, daemon.machine.name))
                .orElseThrow(() -> new JobRefused(Obstacle.BUSY, "the job is resuming already"));
        image.orElseThrow().lease = taken;
        daemon.reached(JobFaultPoint.JOB_TAKEN);
        return image.orElseThrow();
    }

    private void prepare(VirtualMoves.Side side, VirtualStore.Image image, StoredJob label) {
        daemon.cluster.time.require(
                !image.isSignalled || label.checkpoint().isEmpty(),
                "a job restarts from a checkpoint with the effects of SIGTERM");
        side.copy.isSignalled = image.isSignalled;
        side.copy.restarts = label.parts().isEmpty() ? image.restarts : ++side.copy.owner.restarts;
        if (label.job().isProtected()
                && label.job().position() == 0
                && image.lease.move().equals(side.moveId)) {
            int restarts = label.checkpoint().stream()
                    .mapToInt(checkpoint -> checkpoint.restarts() + 1)
                    .sum();
            image.label = Optional.of(label.continuedAs(
                    side.copy.job,
                    daemon.machine.name,
                    new StoredJob.Checkpoint(0, 0, VirtualStore.LEASE_MILLIS, restarts)));
        }
    }

    @Override
    public List<String> tidy(List<StoreEntry> entries) {
        for (StoreEntry entry : daemon.machine.moves.isEmpty() ? List.<StoreEntry>of() : entries) {
            daemon.cluster.store.get(entry.name()).stream()
                    .flatMap(image -> Stream.of(image.isUnconfirmed ? image.name : "", image.lease.move()))
                    .flatMap(moveId -> Stream.ofNullable(daemon.machine.moves.get(moveId)))
                    .forEach(daemon.moves::tidy);
        }
        return List.of();
    }

    @Override
    public void cancelResume(String jobId, String by, boolean isOperator) {
        throw new UnsupportedOperationException("no schedule cancels a resume");
    }

    @Override
    public void setCancelled(StoreEntry entry, boolean isCancelled) throws OperatorException {
        try {
            daemon.reachStore();
        } catch (IOException e) {
            throw new OperatorException(Obstacle.STORAGE.code(), Failures.describe(e));
        }
        daemon.cluster
                .store
                .get(entry.name())
                .ifPresent(image -> image.cancelledMillis = isCancelled ? daemon.cluster.time.epochMillis() : 0);
    }

    @Override
    public void release(StoreEntry entry) {
        throw new UnsupportedOperationException("each simulated machine returns");
    }

    @Override
    public void relabel(StoreEntry entry, StoredJob label) throws IOException {
        daemon.reachStore();
        daemon.cluster.store.get(entry.name()).orElseThrow().label = Optional.of(label);
    }
}
