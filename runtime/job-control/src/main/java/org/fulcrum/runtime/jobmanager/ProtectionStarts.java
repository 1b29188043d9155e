package org.fulcrum.runtime.jobmanager;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGURG;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.Protection;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.lifecycle.JobOperation;
import org.fulcrum.runtime.lifecycle.Observations;
import org.fulcrum.runtime.lifecycle.StepResult;
import org.fulcrum.runtime.lifecycle.ports.JobPorts;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.slurm.SlurmException;
import org.fulcrum.runtime.slurm.requeue.SlurmProtection;

/** Begins the protection of new jobs. A job hibernates, and resumes in place below a keeper. Thread-safe. */
public final class ProtectionStarts {

    private static final long LAUNCHER_TIMEOUT_NANOS = 10_000_000_000L;
    private static final JobMoves.Options START =
            new JobMoves.Options(false, false, MoveTiming.DEFAULT, MoveCause.PLACEMENT);

    /** A program that already runs must not notice its guard. So it waits until it has none of these warnings. */
    private static final JobMoves.Options LATE_START = new JobMoves.Options(
            false,
            false,
            MoveTiming.DEFAULT,
            MoveCause.PLACEMENT,
            Set.of(
                    Obstacle.DESCRIPTOR,
                    Obstacle.KEYS,
                    Obstacle.MAPPING,
                    Obstacle.MEMORY,
                    Obstacle.PID_FILE,
                    Obstacle.START_TIME),
            false);

    private final JobPorts ports;
    private final ImageSteps images;
    private final SlurmProtection slurm;
    private final UnguardedJobs unguarded;
    private final JobEvents events;
    private final Map<String, String> noticesByJob = new ConcurrentHashMap<>();

    ProtectionStarts(ImageSteps images, SlurmProtection slurm, UnguardedJobs unguarded) {
        this.images = images;
        this.slurm = slurm;
        this.unguarded = unguarded;
        ports = images.ports();
        events = images.events();
    }

    UnguardedJobs unguarded() {
        return unguarded;
    }

    /**
     * Protects the job of a {@code fulcrum-run} that has not started its program yet. If that fails, the launcher gets
     * SIGURG. Does not wait.
     */
    public void protect(int launcherPid, Protection wanted) throws OperatorException {
        Job job = ports.jobs()
                .jobOf(launcherPid)
                .filter(found -> found.firstPid() == launcherPid
                        && found.keeperPid() == 0
                        && found.position() == 0
                        && !slurm.forbids(found))
                .orElseThrow(
                        () -> new OperatorException(
                                Obstacle.UNPROTECTED.code(),
                                "--protect works only for a new job, outside of other jobs; under Slurm, use `FULCRUM_PROTECT=10m sbatch`"));
        if (!ports.controller().submit(job.id(), JobOperation.FIRST_GUARD, () -> protectLauncher(job, wanted))) {
            throw new OperatorException(
                    Obstacle.UNPROTECTED.code(), "the protection has already begun, or the daemon is stopping");
        }
    }

    /** Returns the warnings that the launcher of a protected job must print, once. They apply even without a crash. */
    public Optional<String> takeNotice(int launcherPid) {
        return ports.jobs().jobOf(launcherPid).map(job -> noticesByJob.remove(job.id()));
    }

    private StepResult protectLauncher(Job job, Protection wanted) {
        long deadline = ports.clock().nanos() + LAUNCHER_TIMEOUT_NANOS;
        while (!ports.jobs().awaitsSignal(job) && ports.clock().nanos() - deadline < 0) {
            // The launcher's connection to this node would be an obstacle.
            ports.clock().sleep(Duration.ofMillis(1));
        }
        MoveResult result = moveBelowKeeper(job, wanted, START);
        if (!result.succeeded()) {
            noteFailure(job, wanted, result);
            events.unprotected(job, ProtectionState.causeOf(result));
            ports.observations().request(Observations.Kind.GUARDS);
            ports.jobs().signalFirst(job, SIGURG);
        }
        return StepResult.DONE;
    }

    /**
     * Protects a job that has started without a guard. The examination comes first, because it asks no controller of
     * Slurm.
     */
    MoveResult protectLate(Job job, Protection wanted) {
        List<Reason> blockers = LATE_START.blockersAmong(ports.engine()
                .explain(job.with(wanted), Optional.of(Job.STORAGE), LATE_START)
                .reasons());
        MoveResult result =
                blockers.isEmpty() ? moveBelowKeeper(job, wanted, LATE_START) : new MoveResult.Refused(blockers);
        if (result instanceof MoveResult.Moved moved) {
            MoveCost cost = moved.cost();
            return new MoveResult.Moved(
                    new MoveCost(cost.from(), Job.CHECKPOINT, cost.bytes(), cost.totalMillis(), cost.frozenMillis()));
        }
        noteFailure(job, wanted, result);
        return result;
    }

    /** Gives a further part its guard, unless an earlier attempt has done that. */
    MoveResult guardPart(Job part, Protection wanted, boolean isLate) {
        if (part.isProtected()) {
            return new MoveResult.Moved(new MoveCost(ports.self(), Job.CHECKPOINT, 0, 0, 0));
        }
        if (!ports.controller().claim(part.id(), JobOperation.FIRST_GUARD, _ -> true)) {
            return refused(Obstacle.BUSY, "its protection has already begun");
        }
        try {
            return moveBelowKeeper(part, wanted, isLate ? LATE_START : START);
        } finally {
            ports.controller().release(part.id(), JobOperation.FIRST_GUARD);
        }
    }

    /** The streams of a job and its terms in Slurm do not change. Any other obstacle may pass. */
    private void noteFailure(Job job, Protection wanted, MoveResult failure) {
        boolean isFinal = failure instanceof MoveResult.Refused(List<Reason> reasons)
                && isOneOf(Set.of(Obstacle.STREAM, Obstacle.SLURM), reasons.getFirst());
        unguarded.put(new UnguardedJobs.Request(job.id(), wanted, ProtectionState.causeOf(failure), !isFinal));
    }

    private static boolean isOneOf(Set<Obstacle> kinds, Reason reason) {
        return kinds.stream().anyMatch(kind -> kind.causes(reason));
    }

    private MoveResult moveBelowKeeper(Job job, Protection wanted, JobMoves.Options options) {
        if (!ports.controller().claimOrder(job)) {
            return refused(Obstacle.BUSY, "another order has moved it first");
        }
        List<Reason> warnings = new ArrayList<>();
        MoveResult result;
        try {
            result = store(job, wanted, options, warnings);
            // A job in doubt may still become a stored job, which needs its ticket.
            if (!result.succeeded()
                    && job.position() == 0
                    && ports.controller().status(job.id()).copy().isEmpty()) {
                slurm.cancel(job);
            }
        } finally {
            ports.controller().release(job.id(), JobOperation.ORDER);
        }
        if (result.succeeded()) {
            warnings.stream()
                    .filter(_ -> job.position() == 0)
                    .filter(warning -> isOneOf(Set.of(Obstacle.DESCRIPTOR, Obstacle.KEYS), warning))
                    .forEach(warning ->
                            noticesByJob.merge(job.id(), warning.text(), (first, next) -> first + "; " + next));
            if (!warnings.isEmpty() || options.equals(LATE_START) && job.position() == 0) {
                events.protectionBegun(job, warnings);
            }
            if (!job.isOfSlurm() || job.position() != 0) { // under Slurm, the proxy asks for the resume
                images.resumeNewJob(job.id());
            }
        }
        return result;
    }

    /** The further parts come first, because the first part starts the programs. */
    private MoveResult store(Job job, Protection wanted, JobMoves.Options options, List<Reason> warnings) {
        try {
            Job guarded = job.with(job.position() == 0 ? slurm.begin(job, wanted) : wanted);
            if (job.hasPeers() && job.position() == 0) {
                MoveResult others = ports.moves().checkpoints().guardFurtherParts(guarded, options.equals(LATE_START));
                if (!others.succeeded()) {
                    return others;
                }
            }
            return ports.engine().move(guarded, Job.STORAGE, options, warnings::add);
        } catch (SlurmException | OperatorException e) {
            return refused(Obstacle.BUSY, Failures.describe(e));
        } catch (IOException e) {
            return refused(Obstacle.SLURM, Failures.describe(e));
        }
    }

    private static MoveResult refused(Obstacle kind, String text) {
        return new MoveResult.Refused(List.of(kind.blocker(text)));
    }
}
