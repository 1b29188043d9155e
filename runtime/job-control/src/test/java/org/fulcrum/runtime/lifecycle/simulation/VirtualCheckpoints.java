package org.fulcrum.runtime.lifecycle.simulation;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.barrier.CheckpointLeader;
import org.fulcrum.runtime.job.barrier.PartLinks;
import org.fulcrum.runtime.job.move.JobCheckpoints;
import org.fulcrum.runtime.job.store.CheckpointHome;
import org.fulcrum.runtime.job.store.CheckpointPeers;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.job.store.StoredJob;

/** The checkpoints of one node. */
record VirtualCheckpoints(VirtualDaemon daemon) implements JobCheckpoints {
    private static final String LACKS_FILES = "a checkpoint names files that a part has removed";

    private Optional<VirtualGuard> guardOf(Job job) {
        return daemon.machine.copyOf(job).flatMap(copy -> copy.guard).filter(VirtualGuard::isAlive);
    }

    /** The moments of a checkpoint or a restart at which a schedule can add a fault. */
    enum Point {
        PARTS_FROZEN,
        WRITING_LABEL,
        ROUTES_KNOWN
    }

    @Override
    public MoveResult take(Job job) {
        if (!job.hasPeers()) {
            return join(job, CheckpointPeers.NONE);
        }
        try (CheckpointLeader peers =
                new CheckpointLeader(new VirtualBarrierPorts(daemon), job, new CheckpointHome("", "", job.epoch()))) {
            return join(job, peers);
        } catch (IOException e) {
            return refused(e);
        }
    }

    /** A node that gets no answer from the file server does not know whether its label counts. */
    private void writeLabel(JobCopy first, StoredJob label) throws IOException {
        List<JobCopy> all = Stream.concat(
                        Stream.of(first),
                        label.parts().stream()
                                .map(part -> daemon.cluster
                                        .machine(part.node())
                                        .copyOf(part.job())
                                        .orElseThrow()))
                .toList();
        if (label.job().hasPeers()) {
            daemon.reached(Point.WRITING_LABEL);
        }
        if (!all.stream().allMatch(copy -> canFreeze(copy) && daemon.site.reaches(copy.machine))) {
            throw new CheckpointPeers.NotCommitted("the undo log is not whole");
        }
        boolean isConfirmed = daemon.machine.reachesStore();
        List<VirtualGuard> guards =
                all.stream().map(copy -> copy.guard.orElseThrow()).toList();
        VirtualStore.Image image = guards.getFirst().image.orElseThrow();
        if (isConfirmed || daemon.cluster.between(0, 2) == 0) {
            image.writeCheckpoint(label, all.stream().anyMatch(copy -> copy.isSignalled));
            daemon.cluster.time.require(daemon.cluster.store.isWhole(label), LACKS_FILES);
        }
        if (!isConfirmed) {
            throw new IOException("the checkpoint directory does not answer");
        }
        guards.getFirst().protect(guards);
        daemon.machine.note(first.job.id() + " has a checkpoint");
    }

    private MoveResult moved() {
        return new MoveResult.Moved(new MoveCost(daemon.machine.name, Job.CHECKPOINT, 1, 1, 1));
    }

    private static MoveResult refused(IOException cause) {
        return new MoveResult.Refused(List.of(JobRefused.reasonOf(cause, Obstacle.STORAGE)));
    }

    private static boolean canFreeze(JobCopy copy) {
        return copy.guard.filter(VirtualGuard::isAlive).isPresent()
                && copy.runs()
                && !copy.isSuspended
                && !copy.owner.hasObstacle;
    }

    /** Makes the same calls of its peers as the engine, for the first part and for a further one. */
    @Override
    public MoveResult join(Job part, CheckpointPeers peers) {
        JobCopy copy = daemon.machine.copyOf(part).orElseThrow();
        try {
            daemon.process.sleep(daemon.cluster.transferMillis());
            daemon.reachStore();
            List<Reason> unusedBlockers = peers.meet(List.of(), false);
            List<Reason> blockers = peers.meet(
                    canFreeze(copy) ? List.of() : List.of(Obstacle.STORAGE.blocker("the job cannot be frozen")), true);
            if (!blockers.isEmpty()) {
                throw new JobRefused(blockers.getFirst());
            }
            if (part.hasPeers()) {
                daemon.reached(Point.PARTS_FROZEN);
            }
            commit(copy, peers);
            return moved();
        } catch (IOException e) {
            return refused(e);
        }
    }

    private void commit(JobCopy copy, CheckpointPeers peers) throws IOException {
        StoredJob own = VirtualStore.checkpointOf(copy);
        try {
            peers.commit(own, label -> writeLabel(copy, label));
        } catch (CheckpointPeers.NotCommitted e) {
            VirtualStore store = daemon.cluster.store;
            store.removeFiles(own);
            daemon.cluster.time.require(
                    store.of("").stream().flatMap(image -> image.label.stream()).allMatch(store::isWhole), LACKS_FILES);
            throw e;
        }
    }

    @Override
    public MoveResult guardFurtherParts(Job first, boolean isLate) {
        return PartLinks.guardFurtherParts(new VirtualBarrierPorts(daemon), first, isLate);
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
        image.ifPresent(found -> {
            found.lease = ImageLease.STORED;
            found.notes.add("expired." + entry.label().orElseThrow().job().epoch() + ".1");
        });
        return image.isPresent();
    }

    @Override
    public void noteNodeOff(StoreEntry entry, int position) throws IOException {
        StoredJob label = entry.label().orElseThrow();
        StoredJob part = position == 0 ? label : label.parts().get(position - 1);
        daemon.cluster.time.require(
                daemon.cluster
                        .machine(part.node())
                        .copyOf(part.job())
                        .filter(copy -> copy.isAlive)
                        .isEmpty(),
                "a copy that counts as switched off lives");
        daemon.reachStore();
        daemon.cluster
                .store
                .get(entry.name())
                .ifPresent(image ->
                        image.notes.add("off." + label.job().epoch() + (position == 0 ? "" : ".p" + position)));
    }

    @Override
    public void removeRolledBackFiles() {
        daemon.cluster.storeReads++;
    }
}
