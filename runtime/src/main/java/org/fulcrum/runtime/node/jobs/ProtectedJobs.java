package org.fulcrum.runtime.node.jobs;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGURG;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.Protection;
import org.fulcrum.runtime.job.move.JobCheckpoints;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Begins the protection of new jobs, and writes the checkpoints of this node's jobs when they are due. Thread-safe. */
public final class ProtectedJobs implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProtectedJobs.class);
    private static final long POLL_NANOS = 250_000_000;

    /** A checkpoint that has failed is repeated after this time, or after the job's interval if that is shorter. */
    private static final long RETRY_MILLIS = 60_000;

    /** Further checkpoints wait, because they would only lengthen each other's pauses. */
    private static final int MAX_IN_FLIGHT = 2;

    private static final int OVERDUE_INTERVALS = 3;
    private static final long LAUNCHER_TIMEOUT_NANOS = 10_000_000_000L;
    private static final JobMoves.Options START =
            new JobMoves.Options(false, false, MoveTiming.DEFAULT, MoveCause.PLACEMENT);

    private final JobRegistry registry;
    private final JobMoves moves;
    private final Supplier<StoredJobs> stored;
    private final Runnable checkStore;
    private final Map<String, Schedule> schedules = new ConcurrentHashMap<>();
    private final Set<String> inFlight = ConcurrentHashMap.newKeySet();
    private final Thread thread =
            Thread.ofPlatform().daemon().name("checkpoints").unstarted(this::run);
    private volatile boolean closed;

    /** The state of one job at this home. {@code failure} is empty after a success. */
    private record Schedule(long epoch, long sinceMillis, long dueMillis, String failure, String reported) {}

    ProtectedJobs(JobRegistry registry, JobMoves moves, Supplier<StoredJobs> stored, Runnable checkStore) {
        this.registry = registry;
        this.moves = moves;
        this.stored = stored;
        this.checkStore = checkStore;
    }

    void start() {
        thread.start();
    }

    /** Follows the arrival of a job. */
    void wake() {
        LockSupport.unpark(thread);
    }

    /**
     * Protects the job of a {@code fulcrum-run} that has not started its program yet. The job hibernates, and resumes
     * below a keeper. If that fails, the launcher gets SIGURG. Does not wait.
     */
    public void protect(int launcherPid, Protection wanted) throws OperatorException {
        Job job = registry.jobOf(launcherPid)
                .filter(found -> found.firstPid() == launcherPid
                        && found.keeperPid() == 0
                        && !found.isPart()
                        && !found.isOfSlurm())
                .orElseThrow(() -> new OperatorException(
                        Obstacle.UNPROTECTED.code(),
                        "--protect works only for a new job, outside of Slurm and of other jobs"));
        Thread.ofPlatform().daemon().name("protect " + job.id()).start(() -> {
            Optional<String> failure = moveBelowKeeper(job.with(wanted));
            failure.ifPresent(cause -> {
                schedules.put(job.id(), new Schedule(job.epoch(), 0, Long.MAX_VALUE, cause, cause));
                LOG.warn(LogEvent.JOB_UNPROTECTED, "job {} runs unprotected: {}", job.label(), cause);
                new ProcessId(job.firstPid(), job.firstStartTicks()).signal(SIGURG);
            });
        });
    }

    /** Returns why the job is still at its first home. */
    private Optional<String> moveBelowKeeper(Job job) {
        long deadline = System.nanoTime() + LAUNCHER_TIMEOUT_NANOS;
        while (!ProcFs.text(job.firstPid(), "syscall").orElse("").startsWith(Nr.RT_SIGTIMEDWAIT + " ")
                && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(1_000_000); // the launcher's connection to this node would be an obstacle
        }
        if (!registry.claim(job)) {
            return Optional.of("another order has moved it first");
        }
        try {
            MoveResult result = moves.move(job, Job.STORAGE, START, _ -> {});
            if (!result.succeeded()) {
                return Optional.of(causeOf(result));
            }
        } catch (OperatorException e) {
            return Optional.of(Failures.describe(e));
        } finally {
            registry.release(job);
        }
        stored.get().resumeNewJob(job.id());
        return Optional.empty();
    }

    private static String causeOf(MoveResult failure) {
        Reason reason = switch (failure) {
            case MoveResult.Refused refused -> refused.reasons().getFirst();
            case MoveResult.RolledBack back -> back.reason();
            default -> Obstacle.UNPROTECTED.blocker(failure.describe());
        };
        return reason.code().equals(Obstacle.STREAM.code())
                ? "it uses a terminal, pipe or local file of its caller; redirect its streams to /dev/null and to shared files"
                : reason.text();
    }

    /** Writes a checkpoint now, and counts the interval from its end. */
    MoveResult checkpoint(Job job) {
        MoveResult result = moves.checkpoints().take(job);
        long now = System.currentTimeMillis();
        job.protection()
                .forEach(wanted -> schedules.computeIfPresent(
                        job.id(),
                        (_, last) -> new Schedule(
                                last.epoch,
                                last.sinceMillis,
                                now
                                        + Math.min(
                                                wanted.intervalMillis(),
                                                result.succeeded() ? Long.MAX_VALUE : RETRY_MILLIS),
                                result.succeeded() ? "" : causeOf(result),
                                last.reported)));
        return result;
    }

    private void run() {
        while (!closed) {
            boolean hasWork = true;
            try {
                List<Job> running = registry.running();
                schedules.keySet().retainAll(running.stream().map(Job::id).collect(Collectors.toSet()));
                running.stream()
                        .filter(Job::isProtected)
                        .sorted(Comparator.comparingLong(job -> scheduleOf(job).dueMillis))
                        .toList()
                        .forEach(this::tend);
                boolean hasEnded = moves.checkpoints().tendGuards();
                if (hasEnded) {
                    checkStore.run();
                }
                hasWork = hasEnded || running.stream().anyMatch(Job::isProtected);
            } catch (RuntimeException e) {
                LOG.error(LogEvent.INTERNAL_ERROR, "checking the protected jobs failed, trying again", e);
            }
            LockSupport.parkNanos(hasWork ? POLL_NANOS : Long.MAX_VALUE);
        }
    }

    private Schedule scheduleOf(Job job) {
        long now = System.currentTimeMillis();
        return schedules.compute(
                job.id(),
                (_, last) -> last != null && last.epoch == job.epoch()
                        ? last
                        : new Schedule(
                                job.epoch(),
                                now,
                                now + job.protection().getFirst().intervalMillis(),
                                "",
                                ""));
    }

    private void tend(Job job) {
        JobCheckpoints.Status status = moves.checkpoints().statusOf(job).orElse(null);
        if (status == null
                || moves.openMoves().stream().anyMatch(move -> move.job().id().equals(job.id()))) {
            return;
        }
        Schedule schedule = scheduleOf(job);
        report(job, schedule);
        boolean isDue =
                System.currentTimeMillis() >= schedule.dueMillis || status.millis() == 0 && schedule.failure.isEmpty();
        if (isDue && inFlight.size() < MAX_IN_FLIGHT && inFlight.add(job.id())) {
            Thread.ofPlatform().daemon().name("checkpoint " + job.id()).start(() -> {
                try {
                    MoveResult unusedResult = checkpoint(job);
                } finally {
                    inFlight.remove(job.id());
                }
            });
        }
    }

    private void report(Job job, Schedule schedule) {
        String problem = problemOf(job).orElse("");
        if (!problem.equals(schedule.reported)
                && !registry.isClaimed(job.id())
                && ProcFs.isAlive(job.firstPid(), job.firstStartTicks())) {
            schedules.computeIfPresent(
                    job.id(),
                    (_, last) -> new Schedule(last.epoch, last.sinceMillis, last.dueMillis, last.failure, problem));
            if (!problem.isEmpty()) {
                LOG.warn(LogEvent.JOB_UNPROTECTED, "job {}: {}", job.label(), problem);
            }
        }
    }

    /** Returns why a running job has no checkpoint, or only an old one, although its user wants them. */
    Optional<String> problemOf(Job job) {
        String failure = Optional.ofNullable(schedules.get(job.id()))
                .filter(schedule -> schedule.epoch == job.epoch())
                .map(Schedule::failure)
                .orElse("");
        Optional<JobCheckpoints.Status> status =
                job.isProtected() ? moves.checkpoints().statusOf(job) : Optional.empty();
        if (status.filter(JobCheckpoints.Status::isUsable).isPresent()) {
            return Optional.of("its latest checkpoint has failed: " + failure).filter(_ -> !failure.isEmpty());
        }
        String cause =
                failure.isEmpty() ? status.map(JobCheckpoints.Status::cause).orElse("") : failure;
        return Optional.of("it is unprotected: " + cause).filter(_ -> !cause.isEmpty());
    }

    /** Returns the usable checkpoint of a running job. */
    Optional<JobRow.Checkpoint> checkpointOf(Job job) {
        return job.isProtected()
                ? moves.checkpoints()
                        .statusOf(job)
                        .filter(status -> status.isUsable() && status.millis() != 0)
                        .map(status -> new JobRow.Checkpoint(JobListing.time(status.millis()), status.bytes()))
                : Optional.empty();
    }

    /** Returns the number of protected jobs whose home is this node. */
    public long count() {
        return registry.running().stream().filter(Job::isProtected).count();
    }

    /** Returns the number of those that have got no usable checkpoint for three of their intervals. */
    public long countOverdue() {
        return registry.running().stream()
                .filter(Job::isProtected)
                .filter(job -> problemOf(job).isPresent())
                .filter(job -> {
                    long lastMillis = Math.max(
                            scheduleOf(job).sinceMillis,
                            moves.checkpoints()
                                    .statusOf(job)
                                    .map(JobCheckpoints.Status::millis)
                                    .orElse(0L));
                    return System.currentTimeMillis() - lastMillis
                            > OVERDUE_INTERVALS * job.protection().getFirst().intervalMillis();
                })
                .count();
    }

    @Override
    public void close() {
        closed = true;
        wake();
    }
}
