package org.fulcrum.runtime.lifecycle.simulation;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.job.Job;

/** The processes of one part in one epoch, with their keeper and guard. */
final class JobCopy {
    final UserJob owner;
    final VirtualMachine machine;
    final Job job;
    final CompletableFuture<Boolean> end = new CompletableFuture<>();

    /** Whether the engine has stopped the processes. */
    boolean isFrozen = true;

    /** Whether their cgroup is frozen. */
    boolean isSuspended;

    /** The number of restarts from a checkpoint that have led to this copy. */
    int restarts;

    boolean isAlive = true;
    boolean hasBeenDetached;

    /** Whether the job has got SIGTERM, and so has begun to clean up. */
    boolean isSignalled;

    /** Empty outside of Slurm, and between two allocations. */
    Optional<VirtualProxy> allocation = Optional.empty();

    /** Empty unless the job is protected. */
    Optional<VirtualGuard> guard = Optional.empty();

    /** The copies of the further parts that have restarted with this first part. */
    List<JobCopy> restartedParts = List.of();

    JobCopy(UserJob owner, VirtualMachine machine, Job job) {
        this.owner = owner;
        this.machine = machine;
        this.job = job;
        owner.copies.add(this);
        machine.copies.add(this);
    }

    boolean runs() {
        return isAlive && !isFrozen;
    }

    /** Does nothing to a dead copy. */
    void resume() {
        if (!isAlive) {
            return;
        }
        isFrozen = false;
        machine.cluster.time.require(!owner.isFinished, "a finished job runs again");
        machine.cluster.time.require(
                owner.running().stream()
                                .filter(other -> other.job.id().equals(job.id()))
                                .count()
                        <= 1,
                "two copies of a job run");
        machine.cluster.time.require(
                owner.running().stream().allMatch(other -> other.restarts == restarts),
                "parts of different restarts meet");
    }

    /** Ends the job's processes. Its keeper and guard stay. */
    void exit() {
        if (isAlive) {
            isAlive = false;
            end.complete(true);
            machine.daemon().ifPresent(VirtualDaemon::noticeExits);
        }
    }

    /** Ends the processes with their keeper, as a crash does. */
    void kill() {
        guard.ifPresent(VirtualGuard::kill);
        exit();
    }
}
