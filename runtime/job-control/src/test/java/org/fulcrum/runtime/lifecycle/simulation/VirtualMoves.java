package org.fulcrum.runtime.lifecycle.simulation;

import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobFaultPoint;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.lifecycle.ports.JobProcesses;
import org.fulcrum.runtime.move.rules.Finding;

/** The commit of moves on one node. The real {@link JobHandover} and {@link ImageLease} decide. */
record VirtualMoves(VirtualDaemon daemon) {
    /** One node's record of a move. The image is empty for a move between nodes. */
    static final class Side {
        final String moveId;
        final JobCopy copy;
        final String peer;
        final String image;
        JobHandover state;
        boolean isAttended = true;

        /** Whether the move only takes a job out of storage in order to end it. */
        boolean endsJob;

        Side(String moveId, JobCopy copy, String peer, String image, JobHandover state) {
            this.moveId = moveId;
            this.copy = copy;
            this.peer = peer;
            this.image = image;
            this.state = state;
        }
    }

    private Stream<Side> open() {
        return daemon.machine.moves.values().stream().filter(side -> !side.state.isFinal());
    }

    boolean isOpen(String jobId) {
        return open().anyMatch(side -> side.copy.job.id().equals(jobId));
    }

    /** Returns false if a move of the job has not ended within the timeout. */
    boolean awaitEnd(String jobId, long timeoutMillis) {
        for (long waited = 0; isOpen(jobId) && waited < timeoutMillis; waited += 250) {
            daemon.process.sleep(250);
        }
        return !isOpen(jobId);
    }

    Side begin(Side side) {
        daemon.machine.moves.put(side.moveId, side);
        daemon.controller.setCopy(side.copy.job.id(), Optional.of(side.copy.job));
        return side;
    }

    void takeOver() {
        open().toList().forEach(side -> continueAlone(begin(side)));
    }

    /** Ends the work of the move's own thread. */
    void leave(Side side) {
        enter(side, side.state.afterFailure());
        continueAlone(side);
    }

    private void continueAlone(Side side) {
        side.isAttended = false;
        daemon.process.fork(() -> {
            enter(side, side.state.unattended(side.copy.isAlive));
            while (!side.state.isFinal()) {
                try {
                    answer(side.moveId, askPeer(side));
                } catch (IOException | OperatorException silent) {
                    daemon.machine.note(side.moveId + " is in doubt");
                }
                daemon.process.sleep(1_000);
            }
        });
    }

    private JobHandover askPeer(Side side) throws IOException, OperatorException {
        JobHandover own = side.state;
        if (side.image.isEmpty()) {
            return Answers.await(daemon.site.send(side.peer, other -> other.moves.answer(side.moveId, own)));
        }
        if (own == JobHandover.FROZEN) {
            return JobHandover.DISCARDED;
        }
        daemon.reachStore();
        Optional<ImageLease> lease = follow(side).map(image -> image.lease);
        daemon.reached(own.isOfOldHome() ? JobFaultPoint.JOB_STORED : JobFaultPoint.JOB_RESUMED);
        return ImageLease.report(lease, own, side.moveId);
    }

    private Optional<VirtualStore.Image> follow(Side side) {
        Optional<VirtualStore.Image> image = daemon.cluster.store.get(side.image);
        image.ifPresent(found -> found.lease = found.lease.after(side.state, side.moveId));
        return image;
    }

    private JobHandover answer(String moveId, JobHandover peer) {
        Side side = daemon.machine.moves.get(moveId);
        if (side == null) {
            return JobHandover.UNKNOWN;
        }
        if (!side.isAttended) {
            enter(side, side.state.unattended(side.copy.isAlive).afterReport(peer));
        }
        return side.state;
    }

    private void enter(Side side, JobHandover next) {
        if (side.state.isFinal()) {
            return;
        }
        side.state = next;
        switch (next) {
            case KEPT -> side.copy.resume();
            case RUNNING -> arrive(side);
            case DISCARDED -> side.copy.kill();
            case LEFT -> {
                daemon.registry.put(
                        side.copy.job, side.image.isEmpty() ? JobProcesses.Fate.HAS_LEFT : JobProcesses.Fate.IS_STORED);
                side.copy.kill();
            }
            default -> {
                return;
            }
        }
        daemon.controller.setCopy(side.copy.job.id(), Optional.empty());
    }

    private void arrive(Side side) {
        if (side.endsJob) {
            daemon.registry.put(side.copy.job, JobProcesses.Fate.HAS_ENDED);
            side.copy.kill();
            return;
        }
        daemon.registry.put(side.copy.job, JobProcesses.Fate.RUNS_HERE);
        daemon.lifecycle.arrived(side.copy.job);
        side.copy
                .guard
                .filter(_ -> !side.image.isEmpty() && side.copy.job.position() == 0)
                .ifPresent(guard -> protect(side.copy, guard));
        side.copy.resume();
    }

    /** The images of parts that have hibernated one by one are no checkpoint. */
    private void protect(JobCopy first, VirtualGuard guard) {
        if (first.restartedParts.size() == first.owner.parts - 1) {
            guard.protect(Stream.concat(Stream.of(first), first.restartedParts.stream())
                    .map(part -> part.guard.orElseThrow())
                    .toList());
        } else {
            guard.withdraw(daemon.process, "");
        }
    }

    /** Waits for the end of a move, and returns whether this node's copy runs. */
    boolean outcome(Side side) throws OperatorException {
        if (!awaitEnd(side.copy.job.id(), 15_000) && !side.state.isFinal()) {
            throw new OperatorException("in-doubt", "the job stays frozen");
        }
        tidy(side);
        return side.state.runs();
    }

    /** Removes a draft or a used image, or gives a lease back. */
    void tidy(Side side) {
        if (!side.state.isFinal()
                || !daemon.machine.reachesStore()
                || !side.image.startsWith(
                        side.copy.job.id() + "-") // a further part restarts from the first part's directory
                || side.state == JobHandover.RUNNING
                        && side.copy.guard.flatMap(guard -> guard.image).isPresent()) {
            return;
        }
        follow(side).ifPresent(image -> {
            image.isUnconfirmed &= !side.state.isOfOldHome();
            if (side.state.runs() || image.label.isEmpty()) {
                daemon.cluster.store.discard(image);
            }
        });
    }

    /** Begins a new copy. */
    Side admit(Job job, String moveId, String peer, String image) throws IOException {
        if (!awaitEnd(job.id(), 10_000)) {
            throw new IOException("another move of the job has not ended");
        }
        int pid = daemon.cluster.nextNumber();
        return begin(new Side(
                moveId,
                new JobCopy(
                        daemon.cluster.ownerOf(job),
                        daemon.machine,
                        job.atNextHome().withPids(pid, 0, pid)),
                peer,
                image,
                JobHandover.BUILDING));
    }

    Optional<Reason> refusal(Job job) {
        if (daemon.machine.drain.isPresent() && !daemon.lifecycle.slurm().isAwaited(job)) {
            return Optional.of(Obstacle.REFUSED.blocker(daemon.machine.name + " is drained"));
        }
        return Optional.of(Finding.NO_MEMORY.blocker("no memory"))
                .filter(_ -> !job.isOfSlurm() && daemon.machine.freeBytes() < VirtualMachine.JOB_BYTES);
    }

    /** Builds a new copy, in the allocation that waits for it. */
    void build(Side side) throws IOException {
        Job job = side.copy.job;
        for (int waited = 0; job.isOfSlurm() && !daemon.lifecycle.slurm().isAwaited(job); waited += 500) {
            if (waited > 20_000) {
                throw new IOException("Slurm has not started the job");
            }
            daemon.process.sleep(500);
        }
        side.copy.allocation = daemon.cgroups.proxyOf(job);
        daemon.process.sleep(daemon.cluster.transferMillis());
        if (job.isProtected() && job.position() > 0) {
            side.copy.guard = Optional.of(new VirtualGuard(side.copy, Optional.empty(), side.moveId));
        } else if (job.isProtected()) {
            daemon.reachStore();
            VirtualStore.Image image = side.image.isEmpty()
                    ? daemon.cluster.store.create(
                            side.moveId, new ImageLease(ImageLease.Stage.WITHDRAWN, side.moveId, daemon.machine.name))
                    : daemon.cluster.store.get(side.image).orElseThrow(() -> new IOException("the image is gone"));
            side.copy.guard = Optional.of(new VirtualGuard(side.copy, Optional.of(image), side.moveId));
        }
    }

    /** Lets a further part run, after the commit of its first part. */
    void commit(Side side) {
        enter(side, side.state.afterReport(JobHandover.HANDED_OVER));
    }

    void succeed(Side side) throws IOException {
        if (!side.copy.isAlive) {
            throw new IOException("a process of the job was killed during the move");
        }
        side.state = side.state.afterSuccess();
    }
}
