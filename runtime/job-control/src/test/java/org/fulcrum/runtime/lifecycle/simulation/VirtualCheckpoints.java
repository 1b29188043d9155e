package org.fulcrum.runtime.lifecycle.simulation;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.move.JobCheckpoints;
import org.fulcrum.runtime.job.store.CheckpointPeers;
import org.fulcrum.runtime.job.store.StoreEntry;

/** The checkpoints of one node. */
record VirtualCheckpoints(VirtualDaemon daemon) implements JobCheckpoints {
    private Optional<VirtualGuard> guardOf(Job job) {
        return daemon.machine.copyOf(job).flatMap(copy -> copy.guard).filter(VirtualGuard::isAlive);
    }

    @Override
    public MoveResult take(Job job) {
        JobCopy first = daemon.machine.copyOf(job).orElseThrow();
        try (VirtualBarrier barrier = new VirtualBarrier(daemon)) {
            for (JobCopy part : furtherParts(first)) {
                part.barrier = Optional.of(barrier);
                barrier.invite(part.machine.name, home -> home.lifecycle.joinCheckpoint(runningPart(home, part)));
            }
            daemon.process.sleep(daemon.cluster.transferMillis());
            daemon.reachStore();
            List<JobCopy> further = barrier.await();
            List<VirtualGuard> guards = new ArrayList<>(List.of(guardOfFreezable(first)));
            for (JobCopy part : further) {
                guards.add(guardOfFreezable(part));
            }
            guards.getFirst().image.orElseThrow().writeCheckpoint(first, further);
            guards.getFirst().protect(guards);
            daemon.machine.note(job.id() + " has a checkpoint");
            return moved();
        } catch (IOException e) {
            return refused(e);
        }
    }

    private MoveResult moved() {
        return new MoveResult.Moved(new MoveCost(daemon.machine.name, Job.CHECKPOINT, 1, 1, 1));
    }

    private static MoveResult refused(IOException cause) {
        return new MoveResult.Refused(List.of(JobRefused.reasonOf(cause, Obstacle.STORAGE)));
    }

    /** Returns the latest copy of each further part, as the routes of the job network know them. */
    private static List<JobCopy> furtherParts(JobCopy first) throws IOException {
        List<JobCopy> parts = first.owner.running().stream()
                .filter(copy -> copy.job.position() > 0)
                .toList();
        if (parts.size() < first.owner.parts - 1) {
            throw new JobRefused(Obstacle.BUSY, "a part does not run");
        }
        return parts;
    }

    private static Job runningPart(VirtualDaemon home, JobCopy part) throws OperatorException {
        return home.registry
                .jobOf(part.job.firstPid())
                .orElseThrow(() -> new OperatorException(Obstacle.BUSY.code(), "the part has left"));
    }

    private VirtualGuard guardOfFreezable(JobCopy copy) throws IOException {
        return copy.guard
                .filter(VirtualGuard::isAlive)
                .filter(_ -> copy.runs() && !copy.isSuspended && !copy.owner.hasObstacle)
                .filter(_ -> copy.machine.reachesStore() && daemon.site.reaches(copy.machine))
                .orElseThrow(() -> new IOException("the job cannot be frozen"));
    }

    @Override
    public MoveResult join(Job part, CheckpointPeers peers) {
        JobCopy copy = daemon.machine.copyOf(part).orElseThrow();
        copy.barrier.orElseThrow().arrive(daemon, copy);
        return moved();
    }

    @Override
    public MoveResult guardFurtherParts(Job first, boolean isLate) {
        try {
            for (JobCopy part : furtherParts(daemon.machine.copyOf(first).orElseThrow())) {
                MoveResult result = Answers.await(daemon.site.send(
                        part.machine.name,
                        home -> home.lifecycle.guardPart(
                                runningPart(home, part), first.protection().getFirst(), isLate)));
                if (!result.succeeded()) {
                    return result;
                }
            }
            return moved();
        } catch (IOException | OperatorException e) {
            return new MoveResult.Refused(List.of(JobRefused.reasonOf(e, Obstacle.BUSY)));
        }
    }

    @Override
    public Optional<Status> statusOf(Job job) {
        return guardOf(job)
                .map(guard -> new Status(
                        guard.isUsable, guard.cause.equals(PART_MOVES) ? 0 : guard.checkpointMillis, 1, guard.cause));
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
                                && guard.image
                                        .filter(image -> image.lease.isOfGuard()
                                                && !image.isUnconfirmed
                                                && daemon.cluster
                                                        .store
                                                        .get(image.name)
                                                        .isPresent())
                                        .isPresent()
                                // The further parts of a job may run until the end of its lease.
                                && !(guard.isUsable && copy.job.hasPeers()))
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
            VirtualStore.Image image = copy.guard.orElseThrow().image.orElseThrow();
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
