package org.fulcrum.runtime.node.jobs;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGURG;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.fulcrum.runtime.abi.Nr;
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
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.node.requeue.SlurmProtection;
import org.fulcrum.runtime.slurm.SlurmException;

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
                    Obstacle.START_TIME));

    private final JobRegistry registry;
    private final JobMoves moves;
    private final Supplier<StoredJobs> stored;
    private final SlurmProtection slurm;
    private final UnguardedJobs unguarded;
    private final JobEvents events;
    private final Runnable afterFailure;
    private final Map<String, String> noticesByJob = new ConcurrentHashMap<>();

    ProtectionStarts(
            JobRegistry registry,
            JobMoves moves,
            Supplier<StoredJobs> stored,
            SlurmProtection slurm,
            UnguardedJobs unguarded,
            JobEvents events,
            Runnable afterFailure) {
        this.registry = registry;
        this.moves = moves;
        this.stored = stored;
        this.slurm = slurm;
        this.unguarded = unguarded;
        this.events = events;
        this.afterFailure = afterFailure;
    }

    UnguardedJobs unguarded() {
        return unguarded;
    }

    /**
     * Protects the job of a {@code fulcrum-run} that has not started its program yet. If that fails, the launcher gets
     * SIGURG. Does not wait.
     */
    public void protect(int launcherPid, Protection wanted) throws OperatorException {
        Job job = registry.jobOf(launcherPid)
                .filter(found -> found.firstPid() == launcherPid
                        && found.keeperPid() == 0
                        && (found.isOfSlurm() || !found.isPart())
                        && !slurm.forbids(found))
                .orElseThrow(
                        () -> new OperatorException(
                                Obstacle.UNPROTECTED.code(),
                                "--protect works only for a new job, outside of other jobs; under Slurm, use `FULCRUM_PROTECT=10m sbatch`"));
        Thread.ofPlatform().daemon().name("protect " + job.id()).start(() -> protectLauncher(job, wanted));
    }

    /** Returns the warnings that the launcher of a protected job must print, once. They apply even without a crash. */
    public Optional<String> takeNotice(int launcherPid) {
        return registry.jobOf(launcherPid).map(job -> noticesByJob.remove(job.id()));
    }

    private void protectLauncher(Job job, Protection wanted) {
        long deadline = System.nanoTime() + LAUNCHER_TIMEOUT_NANOS;
        while (!ProcFs.text(job.firstPid(), "syscall").orElse("").startsWith(Nr.RT_SIGTIMEDWAIT + " ")
                && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(1_000_000); // the launcher's connection to this node would be an obstacle
        }
        MoveResult result = moveBelowKeeper(job, wanted, START);
        if (!result.succeeded()) {
            noteFailure(job, wanted, result);
            events.unprotected(job, ProtectionState.causeOf(result));
            afterFailure.run();
            new ProcessId(job.firstPid(), job.firstStartTicks()).signal(SIGURG);
        }
    }

    /**
     * Protects a job that has started without a guard. The examination comes first, because it asks no controller of
     * Slurm.
     */
    MoveResult protectLate(Job job, Protection wanted) {
        List<Reason> blockers =
                LATE_START.blockersAmong(moves.explain(job.with(wanted), Optional.of(Job.STORAGE), LATE_START)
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
        if (!registry.claim(job)) {
            return refused(Obstacle.BUSY, "another order has moved it first");
        }
        List<Reason> warnings = new ArrayList<>();
        MoveResult result;
        try {
            result = store(job, wanted, options, warnings);
            if (!result.succeeded()) {
                slurm.cancel(job);
            }
        } finally {
            registry.release(job);
        }
        if (result.succeeded()) {
            warnings.stream()
                    .filter(warning -> isOneOf(Set.of(Obstacle.DESCRIPTOR, Obstacle.KEYS), warning))
                    .forEach(warning ->
                            noticesByJob.merge(job.id(), warning.text(), (first, next) -> first + "; " + next));
            if (!warnings.isEmpty() || options.equals(LATE_START)) {
                events.protectionBegun(job, warnings);
            }
            if (!job.isOfSlurm()) { // under Slurm, the proxy asks for the resume
                stored.get().resumeNewJob(job.id());
            }
        }
        return result;
    }

    private MoveResult store(Job job, Protection wanted, JobMoves.Options options, List<Reason> warnings) {
        try {
            return moves.move(job.with(slurm.begin(job, wanted)), Job.STORAGE, options, warnings::add);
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
