package org.fulcrum.runtime.node.jobs;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.Protection;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the checkpoints of this node's jobs when they are due, and reports the jobs that have none. Thread-safe. */
public final class ProtectedJobs implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProtectedJobs.class);
    private static final long POLL_NANOS = 250_000_000;

    /** A checkpoint that has failed is repeated after this time, or after the job's interval if that is shorter. */
    private static final long RETRY_MILLIS = 60_000;

    /** Further checkpoints wait, because they would only lengthen each other's pauses. */
    private static final int MAX_IN_FLIGHT = 2;

    private static final int OVERDUE_INTERVALS = 3;

    /** A new job gets its guard by a resume. */
    private static final long FIRST_GUARDED_EPOCH = 2;

    /** The time that a new job gets to start its program. */
    private static final long MIN_FIRST_MILLIS = 500;

    private final JobRegistry registry;
    private final JobMoves moves;
    private final JobEvents events;
    private final ProtectionStarts starts;
    private final Function<Job, Optional<String>> obstacles;
    private final Runnable checkStore;
    private final Map<String, Schedule> schedules = new ConcurrentHashMap<>();
    private final Set<String> inFlight = ConcurrentHashMap.newKeySet();
    private final Thread thread =
            Thread.ofPlatform().daemon().name("checkpoints").unstarted(this::run);
    private volatile boolean closed;

    /** The state of one job at this home. {@code failure} is empty after a success. */
    private record Schedule(long epoch, long sinceMillis, long dueMillis, String failure, String reported) {}

    /** {@code obstacles} returns why a job must not be frozen for a checkpoint now. */
    ProtectedJobs(
            JobRegistry registry,
            JobMoves moves,
            JobEvents events,
            ProtectionStarts starts,
            Function<Job, Optional<String>> obstacles,
            Runnable checkStore) {
        this.registry = registry;
        this.moves = moves;
        this.events = events;
        this.starts = starts;
        this.obstacles = obstacles;
        this.checkStore = checkStore;
    }

    void start() {
        thread.start();
    }

    /** Follows the arrival of a job, and a start without a guard. */
    void wake() {
        LockSupport.unpark(thread);
    }

    /** Returns the protection that a job has, or that it may still get. */
    private Optional<Protection> wantedBy(Job job) {
        return job.protection().stream()
                .findFirst()
                .or(() -> starts.unguarded()
                        .of(job)
                        .filter(UnguardedJobs.Request::isRepeated)
                        .map(UnguardedJobs.Request::wanted));
    }

    /** Writes a checkpoint now, and counts the interval from its end. */
    MoveResult checkpoint(Job job) {
        MoveResult result = obstacles
                .apply(job)
                .<MoveResult>map(cause -> new MoveResult.Refused(List.of(Obstacle.SLURM.blocker(cause))))
                .or(() -> wantedBy(job).filter(_ -> !job.isProtected()).map(wanted -> starts.protectLate(job, wanted)))
                .orElseGet(() -> moves.checkpoints().take(job));
        long now = System.currentTimeMillis();
        wantedBy(job)
                .ifPresent(wanted -> schedules.computeIfPresent(
                        job.id(),
                        (_, last) -> last.epoch != job.epoch()
                                ? last
                                : new Schedule(
                                        last.epoch,
                                        last.sinceMillis,
                                        now
                                                + Math.min(
                                                        wanted.intervalMillis(),
                                                        result.succeeded() ? Long.MAX_VALUE : RETRY_MILLIS),
                                        result.succeeded() ? "" : ProtectionState.causeOf(result),
                                        last.reported)));
        return result;
    }

    private void run() {
        while (!closed) {
            boolean hasWork = true;
            try {
                starts.unguarded().retain(registry::running);
                List<Job> running = registry.running().stream()
                        .filter(job -> wantedBy(job).isPresent())
                        .toList();
                schedules.keySet().retainAll(running.stream().map(Job::id).collect(Collectors.toSet()));
                running.stream()
                        .sorted(Comparator.comparingLong(job -> scheduleOf(job).dueMillis))
                        .toList()
                        .forEach(this::tend);
                boolean hasEnded = moves.checkpoints().tendGuards();
                if (hasEnded) {
                    checkStore.run();
                }
                hasWork = hasEnded || !running.isEmpty();
            } catch (RuntimeException e) {
                LOG.error(LogEvent.INTERNAL_ERROR, "checking the protected jobs failed, trying again", e);
            }
            LockSupport.parkNanos(hasWork ? POLL_NANOS : Long.MAX_VALUE);
        }
    }

    private Schedule scheduleOf(Job job) {
        long now = System.currentTimeMillis();
        long delay = job.isProtected()
                ? firstDelayMillis(job)
                : Math.min(
                        RETRY_MILLIS,
                        wantedBy(job).map(Protection::intervalMillis).orElse(RETRY_MILLIS));
        return schedules.compute(
                job.id(),
                (_, last) -> last != null && last.epoch == job.epoch()
                        ? last
                        : new Schedule(job.epoch(), now, now + delay, "", ""));
    }

    /**
     * The checkpoint of a new job has none of its work. An early second one also shows soon whether the job has an
     * obstacle.
     */
    static long firstDelayMillis(Job job) {
        long interval = job.protection().getFirst().intervalMillis();
        return job.epoch() == FIRST_GUARDED_EPOCH
                ? Math.min(interval, Math.max(MIN_FIRST_MILLIS, interval / 10))
                : interval;
    }

    private void tend(Job job) {
        ProtectionState state = stateOf(job);
        if (job.isProtected() && state.status().isEmpty()
                || moves.openMoves().stream().anyMatch(move -> move.job().id().equals(job.id()))) {
            return;
        }
        Schedule schedule = scheduleOf(job);
        if (job.isProtected()) {
            report(job, schedule, state);
        }
        boolean isDue = System.currentTimeMillis() >= schedule.dueMillis
                || state.latestMillis() == 0 && state.failure().isEmpty();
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

    private void report(Job job, Schedule schedule, ProtectionState state) {
        String problem = state.problem().orElse("");
        if (!problem.equals(schedule.reported)
                && !registry.isClaimed(job.id())
                && ProcFs.isAlive(job.firstPid(), job.firstStartTicks())) {
            schedules.computeIfPresent(
                    job.id(),
                    (_, last) -> new Schedule(last.epoch, last.sinceMillis, last.dueMillis, last.failure, problem));
            if (state.loss().isPresent()) {
                events.unprotected(job, state.loss().get());
            } else if (!problem.isEmpty()) {
                LOG.warn(LogEvent.JOB_UNPROTECTED, "job {}: {}", job.label(), problem);
            }
        }
    }

    /** Reads the state of a running job's guard. */
    ProtectionState stateOf(Job job) {
        return new ProtectionState(
                job.isProtected() ? moves.checkpoints().statusOf(job) : Optional.empty(),
                Optional.ofNullable(schedules.get(job.id()))
                        .filter(schedule -> schedule.epoch == job.epoch())
                        .map(Schedule::failure)
                        .filter(failure -> !failure.isEmpty())
                        .or(() -> starts.unguarded().of(job).map(UnguardedJobs.Request::cause))
                        .orElse(""));
    }

    /** Returns the number of protected jobs whose home is this node. */
    public long count() {
        return registry.running().stream().filter(Job::isProtected).count();
    }

    /** Returns the number of those that have got no usable checkpoint for three of their intervals. */
    public long countOverdue() {
        return registry.running().stream()
                .filter(Job::isProtected)
                .filter(this::isOverdue)
                .count();
    }

    private boolean isOverdue(Job job) {
        ProtectionState state = stateOf(job);
        long ageMillis = System.currentTimeMillis() - Math.max(scheduleOf(job).sinceMillis, state.latestMillis());
        return state.problem().isPresent()
                && ageMillis > OVERDUE_INTERVALS * job.protection().getFirst().intervalMillis();
    }

    @Override
    public void close() {
        closed = true;
        wake();
    }
}
