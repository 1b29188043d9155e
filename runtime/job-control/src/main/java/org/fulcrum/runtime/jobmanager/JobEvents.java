package org.fulcrum.runtime.jobmanager;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ObjDoubleConsumer;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.balancing.Gain;
import org.fulcrum.runtime.api.compat.ReasonMarks;
import org.fulcrum.runtime.archive.JobEvent;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.security.Caller;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes moves and losses of jobs to the log and to the archive, and counts them. Thread-safe. */
public final class JobEvents {
    /** The ends of an order to move a job, as metrics name them. */
    public static final List<String> OUTCOMES = List.of("moved", "refused", "rolled_back", "in_doubt", "lost", "ended");

    private static final Logger LOG = LoggerFactory.getLogger(JobEvents.class);

    /** A drain tries a job again and again. The same failure is recorded only once in this time. */
    private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final Consumer<JobEvent> archive;
    private final ObjDoubleConsumer<Gain> gains;
    private final Map<String, Long> movesByOutcome = new HashMap<>();
    private final Map<String, Long> failedAtNanos = new HashMap<>();
    private final Map<String, Long> hibernationsByOutcome = new HashMap<>();
    private final Map<String, Long> resumesByOutcome = new HashMap<>();
    private long losses;

    JobEvents(Consumer<JobEvent> archive, ObjDoubleConsumer<Gain> gains) {
        this.archive = archive;
        this.gains = gains;
    }

    ObjDoubleConsumer<Gain> gains() {
        return gains;
    }

    /** Counts the time for which a migration, a hibernation, a resume or a checkpoint has paused a job. */
    void countPause(MoveResult result) {
        if (result instanceof MoveResult.Moved(MoveCost cost, var _)) {
            boolean hasStorage = cost.from().equals(Job.STORAGE) || cost.to().equals(Job.STORAGE);
            gains.accept(Gain.PAUSES, (hasStorage ? cost.totalMillis() : cost.frozenMillis()) / 1e3);
        }
    }

    static String outcome(MoveResult result) {
        return switch (result) {
            case MoveResult.Moved _ -> "moved";
            case MoveResult.Refused _ -> "refused";
            case MoveResult.RolledBack _ -> "rolled_back";
            case MoveResult.Lost _ -> "lost";
            case MoveResult.Ended _ -> "ended";
        };
    }

    synchronized void moveEnded(JobMover.EndedOrder end) {
        JobMover.Order order = end.order();
        boolean isHibernation = order.to().equals(Job.STORAGE);
        (isHibernation ? hibernationsByOutcome : movesByOutcome).merge(end.outcome(), 1L, Long::sum);
        end.result().ifPresent(this::countPause);
        MoveCause cause = order.options().cause();
        if (end.outcome().equals("moved")
                && order.job().position() == 0
                && (cause == MoveCause.TIMEOUT || cause == MoveCause.OVERDUE)) {
            gains.accept(Gain.TIME_LIMITS, 1);
        }
        ClusterEvent.Result result = switch (end.outcome()) {
            case "moved" -> ClusterEvent.Result.DONE;
            case "refused" -> ClusterEvent.Result.REFUSED;
            case "lost" -> ClusterEvent.Result.LOST;
            default -> ClusterEvent.Result.FAILED;
        };
        List<String> warnings = end.result().stream()
                .flatMap(known -> known.warnings().stream())
                .map(Reason::text)
                .toList();
        long now = System.nanoTime();
        failedAtNanos.values().removeIf(at -> now - at > REPEAT_NANOS);
        if (result == ClusterEvent.Result.DONE) {
            LOG.info(
                    isHibernation ? LogEvent.JOB_STORED : LogEvent.JOB_MOVED,
                    "job {} {}",
                    order.job().label(),
                    end.text()
                            + warnings.stream()
                                    .map(text -> "; warning: " + text)
                                    .collect(Collectors.joining()));
        } else if (order.origin() != JobMover.Origin.PERSON
                && failedAtNanos.putIfAbsent(order.job().id() + " " + end.outcome(), now) != null) {
            return;
        } else {
            LOG.warn(
                    LogEvent.JOB_MOVE_FAILED,
                    "move of job {} to {}: {}",
                    order.job().label(),
                    end.target(),
                    end.text());
        }
        archive.accept(new JobEvent(
                order.job(),
                ClusterEvent.Kind.MOVE,
                result,
                end.target(),
                order.askedBy(),
                order.origin() == JobMover.Origin.AUTOMATIC,
                order.reason(),
                end.text(),
                warnings));
    }

    /** Records the end of a resume on this node. {@code askedBy} is empty if the job has waited for room. */
    synchronized void resumeEnded(Job job, String node, MoveResult result, String askedBy) {
        resumesByOutcome.merge(outcome(result), 1L, Long::sum);
        countPause(result);
        if (job.position() == 0 && result.warnings().stream().anyMatch(Obstacle.RESTART::causes)) {
            gains.accept(Gain.CRASH_RESTARTS, 1);
        }
        List<String> warnings = result.warnings().stream().map(Reason::text).toList();
        String text = result.succeeded() ? result.describe() : "stays stored; " + result.describe();
        long now = System.nanoTime();
        failedAtNanos.values().removeIf(at -> now - at > REPEAT_NANOS);
        if (result.succeeded()) {
            LOG.info(
                    LogEvent.JOB_RESUMED,
                    "job {} {}",
                    job.label(),
                    text + warnings.stream().map(line -> "; warning: " + line).collect(Collectors.joining()));
        } else if (askedBy.isEmpty() && failedAtNanos.putIfAbsent(job.id() + " resume", now) != null) {
            return;
        } else {
            LOG.warn(LogEvent.JOB_MOVE_FAILED, "job {} {}", job.label(), text);
        }
        archive.accept(new JobEvent(
                job,
                ClusterEvent.Kind.MOVE,
                result.succeeded() ? ClusterEvent.Result.DONE : ClusterEvent.Result.REFUSED,
                node,
                askedBy.isEmpty() ? node : askedBy,
                askedBy.isEmpty(),
                result.warnings().stream()
                        .filter(Obstacle.RESTART::causes)
                        .findFirst()
                        .map(restart -> ReasonMarks.ofRestart(restart.text()))
                        .orElse(askedBy.isEmpty() ? "has waited for room" : ""),
                text,
                warnings));
    }

    void killedInStorage(Job job, int signal, Caller caller) {
        archive.accept(new JobEvent(
                job,
                ClusterEvent.Kind.MOVE,
                ClusterEvent.Result.DONE,
                "",
                caller.toString(),
                false,
                "",
                "was stored, and has ended by signal " + signal,
                List.of()));
    }

    synchronized void lost(Job job) {
        losses++;
        LOG.error(LogEvent.JOB_LOST, "job {} of {} has died with its machine or its keeper", job.label(), job.user());
        archive.accept(new JobEvent(
                job,
                ClusterEvent.Kind.LOSS,
                ClusterEvent.Result.LOST,
                "",
                "",
                false,
                "",
                "died with its machine or its keeper",
                List.of()));
    }

    /**
     * Records that a job which must be protected has no usable checkpoint. The cause may name files, so it is a
     * warning.
     */
    synchronized void unprotected(Job job, String cause) {
        LOG.warn(LogEvent.JOB_UNPROTECTED, "job {} runs unprotected: {}", job.label(), cause);
        long now = System.nanoTime();
        failedAtNanos.values().removeIf(at -> now - at > REPEAT_NANOS);
        if (failedAtNanos.putIfAbsent(job.id() + " unprotected", now) == null) {
            archive.accept(new JobEvent(
                    job,
                    ClusterEvent.Kind.MOVE,
                    ClusterEvent.Result.FAILED,
                    Job.CHECKPOINT,
                    "",
                    false,
                    "",
                    "runs unprotected",
                    List.of(cause)));
        }
    }

    /** Records that a job has got its guard. Most warnings apply only after a restart. */
    void protectionBegun(Job job, List<Reason> warnings) {
        archive.accept(new JobEvent(
                job,
                ClusterEvent.Kind.MOVE,
                ClusterEvent.Result.DONE,
                Job.CHECKPOINT,
                "",
                false,
                "",
                warnings.isEmpty() ? "is protected" : "is protected, but may notice a restart",
                warnings.stream().map(Reason::text).toList()));
    }

    void resolved(JobMoves.OpenMove move, boolean resumes, Caller caller) {
        String text = "was in doubt; the frozen copy is " + (resumes ? "resumed" : "discarded");
        LOG.warn(LogEvent.JOB_RESOLVED, "job {} {} by {}", move.job().id(), text, caller);
        archive.accept(new JobEvent(
                move.job(),
                ClusterEvent.Kind.MOVE,
                ClusterEvent.Result.DONE,
                "",
                caller.toString(),
                false,
                "",
                text,
                List.of()));
    }

    /** Returns the number of orders with this outcome since the start of the runtime. */
    public synchronized long moves(String outcome) {
        return movesByOutcome.getOrDefault(outcome, 0L);
    }

    /** Like {@link #moves}, for the orders to store a job. */
    public synchronized long hibernations(String outcome) {
        return hibernationsByOutcome.getOrDefault(outcome, 0L);
    }

    /** Like {@link #moves}, for the orders to resume a stored job on this node. */
    public synchronized long resumes(String outcome) {
        return resumesByOutcome.getOrDefault(outcome, 0L);
    }

    /** Returns the number of jobs that this runtime has found lost. */
    public synchronized long losses() {
        return losses;
    }
}
