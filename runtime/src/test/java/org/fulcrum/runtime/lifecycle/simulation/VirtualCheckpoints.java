package org.fulcrum.runtime.lifecycle.simulation;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.move.JobCheckpoints;
import org.fulcrum.runtime.job.store.CheckpointPeers;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.log.Failures;

/** The checkpoints of one node. */
record VirtualCheckpoints(VirtualDaemon daemon) implements JobCheckpoints {
    private Optional<VirtualGuard> guardOf(Job job) {
        return daemon.machine.copyOf(job).flatMap(copy -> copy.guard).filter(VirtualGuard::isAlive);
    }

    @Override
    public MoveResult take(Job job) {
        JobCopy copy = daemon.machine.copyOf(job).orElseThrow();
        try {
            daemon.process.sleep(daemon.cluster.transferMillis());
            daemon.reachStore();
            VirtualGuard guard = guardOf(job)
                    .filter(_ -> copy.runs() && !copy.isSuspended && !copy.owner.hasObstacle)
                    .orElseThrow(() -> new IOException("the job cannot be frozen"));
            guard.image.write(copy, true, List.of(new StoredJob.Checkpoint(1, 1, VirtualStore.LEASE_MILLIS, 0)));
            guard.protect();
            daemon.machine.note(job.id() + " has a checkpoint");
            return new MoveResult.Moved(new MoveCost(daemon.machine.name, Job.CHECKPOINT, 1, 1, 1));
        } catch (IOException e) {
            return new MoveResult.Refused(List.of(Obstacle.STORAGE.blocker(Failures.describe(e))));
        }
    }

    @Override
    public MoveResult join(Job part, CheckpointPeers peers) {
        throw new UnsupportedOperationException("no schedule protects a job with several parts");
    }

    @Override
    public MoveResult guardFurtherParts(Job first, boolean isLate) {
        throw new UnsupportedOperationException("no schedule protects a job with several parts");
    }

    @Override
    public Optional<Status> statusOf(Job job) {
        return guardOf(job).map(guard -> new Status(guard.isUsable, guard.checkpointMillis, 1, guard.cause));
    }

    @Override
    public boolean restarts(Job job) {
        throw new UnsupportedOperationException("the model's list of jobs asks the guard");
    }

    @Override
    public void withdraw(Job job, String cause) {
        guardOf(job).ifPresent(guard -> guard.withdraw(daemon.process, cause));
    }

    @Override
    public void abort(Job job) {
        daemon.machine.copyOf(job).ifPresent(JobCopy::kill);
    }

    private Stream<JobCopy> unsettled() {
        return daemon.machine.copies.stream()
                .filter(copy -> copy.guard
                        .filter(guard -> !guard.isAlive()
                                && guard.hasLease()
                                && guard.image.lease.isOfGuard()
                                && !guard.image.isUnconfirmed
                                && daemon.cluster.store.get(guard.image.name).isPresent())
                        .isPresent());
    }

    @Override
    public boolean tendGuards() {
        return unsettled().findAny().isPresent();
    }

    @Override
    public void settle(List<StoreEntry> entries) {
        for (JobCopy copy : unsettled()
                .filter(found -> !daemon.registry.running().contains(found.job))
                .toList()) {
            VirtualStore.Image image = copy.guard.orElseThrow().image;
            if (image.lease.expires()) {
                image.lease = ImageLease.STORED;
            } else {
                daemon.cluster.store.discard(image);
            }
        }
    }

    @Override
    public boolean expire(StoreEntry entry) throws IOException {
        daemon.reachStore();
        Optional<VirtualStore.Image> image = daemon.cluster
                .store
                .get(entry.name())
                .filter(found -> entry.lease().equals(Optional.of(found.lease)));
        image.ifPresent(found -> found.lease = ImageLease.STORED);
        return image.isPresent();
    }

    @Override
    public void noteNodeOff(StoreEntry entry, int position) {
        throw new UnsupportedOperationException("the simulation has no fencing");
    }

    @Override
    public void removeRolledBackFiles() {
        daemon.cluster.storeReads++;
    }
}
