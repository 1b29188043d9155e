package org.fulcrum.runtime.lifecycle.simulation;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobFaultPoint;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.move.JobCheckpoints;
import org.fulcrum.runtime.job.move.JobStorage;
import org.fulcrum.runtime.jobmanager.ScriptedJobMoves;
import org.fulcrum.runtime.log.Failures;

/** The moves that begin on one node. */
final class VirtualEngine extends ScriptedJobMoves {
    static final Reason OBSTACLE = Obstacle.DESCRIPTOR.blocker("the job uses a device");

    /** The jobs whose move has begun, and has not frozen them yet. */
    final Set<String> examined = new HashSet<>();

    private final VirtualDaemon daemon;

    VirtualEngine(VirtualDaemon daemon) {
        this.daemon = daemon;
    }

    @Override
    public JobStorage storage() {
        return new VirtualResumes(daemon);
    }

    @Override
    public JobCheckpoints checkpoints() {
        return new VirtualCheckpoints(daemon);
    }

    @Override
    public OptionalInt waitStatus(Job job) {
        return daemon.machine
                        .copyOf(job)
                        .flatMap(copy -> copy.guard)
                        .filter(guard -> guard.hasConfirmedEnd)
                        .isPresent()
                ? OptionalInt.of(0)
                : OptionalInt.empty();
    }

    @Override
    public Verdict explain(Job job, Optional<String> node, Options options) {
        return Verdict.of(blocker(job, node).stream().toList(), VirtualMachine.JOB_BYTES, 1);
    }

    private Optional<Reason> blocker(Job job, Optional<String> node) {
        Optional<Reason> ofTarget = Optional.empty();
        try {
            if (node.equals(Optional.of(Job.STORAGE))) {
                daemon.reachStore();
            } else if (node.isPresent()) {
                ofTarget = Answers.await(daemon.site.send(node.get(), target -> target.moves.refusal(job)));
            }
        } catch (IOException e) {
            return Optional.of(Obstacle.STORAGE.blocker(Failures.describe(e)));
        } catch (OperatorException e) {
            return Optional.of(Obstacle.TARGET.blocker(Failures.describe(e)));
        }
        if (daemon.moves.isOpen(job.id()) || !daemon.registry.isAlive(job)) {
            return Optional.of(Reason.blocker("not-now", "the job is moving, or has ended"));
        }
        return daemon.cluster.ownerOf(job).hasObstacle ? Optional.of(OBSTACLE) : ofTarget;
    }

    @Override
    public MoveResult move(Job job, String node, Options options, Consumer<Reason> warnings) throws OperatorException {
        examined.add(job.id());
        Optional<Reason> blocker = blocker(job, Optional.of(node));
        examined.remove(job.id());
        MoveResult result =
                blocker.isPresent() ? new MoveResult.Refused(List.of(blocker.get())) : perform(job, node, options);
        return result.succeeded() || daemon.registry.isAlive(job) ? result : new MoveResult.Ended();
    }

    @Override
    public <T> Optional<T> beforeFreeze(Job job, Supplier<T> action) {
        return examined.contains(job.id()) ? Optional.of(action.get()) : Optional.empty();
    }

    private MoveResult perform(Job job, String node, Options options) throws OperatorException {
        JobCopy copy = daemon.machine.copyOf(job).orElseThrow();
        daemon.cluster.time.require(!copy.isFrozen, "two steps of the engine freeze one copy");
        long startMillis = daemon.process.millis();
        String moveId = job.id() + "-" + daemon.cluster.nextNumber();
        VirtualMoves.Side side = daemon.moves.begin(
                new VirtualMoves.Side(moveId, copy, node, node.equals(Job.STORAGE) ? moveId : "", JobHandover.FROZEN));
        String failure = node + " has discarded its copy";
        try {
            copy.isFrozen = true;
            daemon.reached(JobFaultPoint.JOB_FROZEN);
            if (side.image.isEmpty()) {
                send(side);
            } else {
                store(side, job, options);
            }
            daemon.reached(JobFaultPoint.JOB_SENT);
            copy.guard.ifPresent(guard -> guard.withdraw(
                    daemon.process, job.hasPeers() ? JobCheckpoints.PART_MOVES : "a move of the job has failed"));
            daemon.moves.succeed(side);
            daemon.reached(JobFaultPoint.JOB_HANDED_OVER);
        } catch (IOException | OperatorException | IllegalStateException e) {
            failure = Failures.describe(e);
        }
        daemon.moves.leave(side);
        double millis = (double) (daemon.process.millis() - startMillis);
        return daemon.moves.outcome(side)
                ? new MoveResult.RolledBack(
                        (side.image.isEmpty() ? Obstacle.TARGET : Obstacle.STORAGE).blocker(failure))
                : new MoveResult.Moved(
                        new MoveCost(daemon.machine.name, node, VirtualMachine.JOB_BYTES, millis, millis));
    }

    private void send(VirtualMoves.Side old) throws OperatorException {
        Answers.await(daemon.site.send(old.peer, target -> {
            try {
                VirtualMoves.Side side = target.moves.admit(old.copy.job, old.moveId, daemon.machine.name, "");
                try {
                    side.copy.isSignalled = old.copy.isSignalled;
                    side.copy.restarts = old.copy.restarts;
                    target.moves.build(side);
                    target.moves.succeed(side);
                } finally {
                    // The connection stays open until the old home has reported, or has died.
                    target.process.fork(() -> {
                        while (old.isAttended && daemon.process.isAlive()) {
                            target.process.sleep(50);
                        }
                        target.moves.leave(side);
                    });
                }
                return true;
            } catch (IOException e) {
                throw new OperatorException(Obstacle.TARGET.code(), Failures.describe(e));
            }
        }));
    }

    /** The job may have got its protection with the order. */
    private void store(VirtualMoves.Side side, Job job, Options options) throws IOException {
        daemon.reachStore();
        VirtualStore.Image image = daemon.cluster.store.create(side.image, ImageLease.DRAFT);
        image.isUnconfirmed = true;
        daemon.process.sleep(daemon.cluster.transferMillis());
        daemon.reachStore();
        image.write(side.copy, options.cause() != MoveCause.ORDER);
        image.label = image.label.map(label -> label.with(job));
    }
}
