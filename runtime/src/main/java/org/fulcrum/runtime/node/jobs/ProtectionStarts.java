package org.fulcrum.runtime.node.jobs;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGURG;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.Protection;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.node.requeue.SlurmProtection;

/** Begins the protection of new jobs. A job hibernates, and resumes below a keeper. Thread-safe. */
public final class ProtectionStarts {

    private static final long LAUNCHER_TIMEOUT_NANOS = 10_000_000_000L;
    private static final JobMoves.Options START =
            new JobMoves.Options(false, false, MoveTiming.DEFAULT, MoveCause.PLACEMENT);

    private final JobRegistry registry;
    private final JobMoves moves;
    private final StoredJobs stored;
    private final SlurmProtection slurm;
    private final ProtectedJobs schedule;

    ProtectionStarts(
            JobRegistry registry, JobMoves moves, StoredJobs stored, SlurmProtection slurm, ProtectedJobs schedule) {
        this.registry = registry;
        this.moves = moves;
        this.stored = stored;
        this.slurm = slurm;
        this.schedule = schedule;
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
        Thread.ofPlatform()
                .daemon()
                .name("protect " + job.id())
                .start(() -> moveBelowKeeper(job, wanted).ifPresent(cause -> {
                    schedule.noteFailedStart(job, cause);
                    new ProcessId(job.firstPid(), job.firstStartTicks()).signal(SIGURG);
                }));
    }

    /** Returns why the job is still at its first home. */
    private Optional<String> moveBelowKeeper(Job job, Protection wanted) {
        long deadline = System.nanoTime() + LAUNCHER_TIMEOUT_NANOS;
        while (!ProcFs.text(job.firstPid(), "syscall").orElse("").startsWith(Nr.RT_SIGTIMEDWAIT + " ")
                && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(1_000_000); // the launcher's connection to this node would be an obstacle
        }
        if (!registry.claim(job)) {
            return Optional.of("another order has moved it first");
        }
        Optional<String> failure;
        try {
            failure = store(job, wanted);
            failure.ifPresent(_ -> slurm.cancel(job));
        } finally {
            registry.release(job);
        }
        if (failure.isEmpty() && !job.isOfSlurm()) { // under Slurm, the proxy asks for the resume
            stored.resumeNewJob(job.id());
        }
        return failure;
    }

    private Optional<String> store(Job job, Protection wanted) {
        try {
            return Optional.of(moves.move(job.with(slurm.begin(job, wanted)), Job.STORAGE, START, _ -> {}))
                    .filter(result -> !result.succeeded())
                    .map(ProtectionState::causeOf);
        } catch (IOException | OperatorException e) {
            return Optional.of(Failures.describe(e));
        }
    }
}
