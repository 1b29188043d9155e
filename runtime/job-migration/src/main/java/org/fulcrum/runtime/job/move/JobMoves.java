package org.fulcrum.runtime.job.move;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.operator.Jobs;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.ResetRules;
import org.fulcrum.runtime.job.examination.FileOpening;
import org.fulcrum.runtime.job.scratch.ReturnState;

/**
 * Moves whole jobs from and to this node. Thread-safe, but the caller must let one move or checkpoint per job run at a
 * time.
 */
public interface JobMoves extends JobTransport {
    /**
     * Options of a move.
     *
     * @param nohup frees the job from terminals, pipes and local files of other processes
     * @param allowsCpuMismatch accepts a target whose processor lacks instructions that the job may use
     * @param timing the wanted pause and the deadline
     * @param cause why the job moves
     * @param forbidden the kinds of warnings that prevent the move
     * @param resetsConnections whether a person has allowed the reset of all outside connections
     * @param downtime max time for which a reboot takes the node down; zero if the move serves no reboot
     * @param beforeCommit runs while the job is frozen, and the destination has its image
     */
    record Options(
            boolean nohup,
            boolean allowsCpuMismatch,
            MoveTiming timing,
            MoveCause cause,
            Set<Obstacle> forbidden,
            boolean resetsConnections,
            Duration downtime,
            FrozenStep beforeCommit) {
        /** Creates options without a step of the caller. */
        public Options(
                boolean nohup,
                boolean allowsCpuMismatch,
                MoveTiming timing,
                MoveCause cause,
                Set<Obstacle> forbidden,
                boolean resetsConnections) {
            this(nohup, allowsCpuMismatch, timing, cause, forbidden, resetsConnections, Duration.ZERO, FrozenStep.NONE);
        }

        /** Creates options that forbid no kind of warning. */
        public Options(boolean nohup, boolean allowsCpuMismatch, MoveTiming timing, MoveCause cause) {
            this(nohup, allowsCpuMismatch, timing, cause, Set.of(), false);
        }

        /** Returns these options with the value of {@code --reset-connections}. */
        public Options withResets(boolean isAllowed) {
            return new Options(nohup, allowsCpuMismatch, timing, cause, forbidden, isAllowed, downtime, beforeCommit);
        }

        /** Returns these options with another {@link #downtime}. */
        public Options withDowntime(Duration max) {
            return new Options(
                    nohup, allowsCpuMismatch, timing, cause, forbidden, resetsConnections, max, beforeCommit);
        }

        /** Returns these options with a step of the caller. */
        public Options with(FrozenStep step) {
            return new Options(nohup, allowsCpuMismatch, timing, cause, forbidden, resetsConnections, downtime, step);
        }

        ResetRules.Occasion resetOccasion() {
            if (cause == MoveCause.PRIORITY || cause == MoveCause.OVERDUE || cause == MoveCause.TIMEOUT) {
                return ResetRules.Occasion.EVICTION;
            }
            return resetsConnections ? ResetRules.Occasion.ORDERED : ResetRules.Occasion.MOVE;
        }

        /**
         * Returns whether a node has chosen the move by itself, only to use the cluster better. Nobody waits for it.
         */
        public boolean isOfBalance() {
            return cause == MoveCause.LOAD || cause == MoveCause.ROOM;
        }

        /**
         * Returns the findings that prevent this move. Nobody reads the warnings of a move of the balance, so a
         * possible difference prevents such a move.
         */
        public List<Reason> blockersAmong(List<Reason> findings) {
            return findings.stream()
                    .map(finding -> isOfBalance() && Jobs.warnsOfDifference(finding)
                            ? Reason.blocker(finding.code(), "only a person may accept this: " + finding.text())
                            : finding)
                    .map(finding -> forbidden.stream().anyMatch(kind -> kind.causes(finding))
                            ? Reason.blocker(finding.code(), finding.text())
                            : finding)
                    .filter(finding -> finding.severity() == Reason.Severity.BLOCKER)
                    .toList();
        }
    }

    /** Work of the caller of a move. If it fails, the job stays. */
    interface FrozenStep {
        /** Does nothing. */
        FrozenStep NONE = () -> {};

        /** Does the work. */
        void run() throws IOException;
    }

    /**
     * A move for which this node has a frozen copy of the job.
     *
     * @param peer the other node of the move
     * @param doubt why the job stays frozen; empty while the move makes progress
     */
    record OpenMove(Job job, String peer, Optional<String> doubt) {}

    /** Continues the moves of earlier runtimes, and accepts jobs from now on. Must be called once, before any move. */
    void start(JobHome home);

    /** Returns the checks of a job that only read. */
    JobInspection inspectionOf(Job job);

    /** Returns the orders for stored jobs. */
    JobStorage storage();

    /** Returns the checkpoints of protected jobs. */
    JobCheckpoints checkpoints();

    /** Returns what starts jobs with a job network. */
    PartLauncher parts();

    /** Runs a short action if a job is moving but not frozen yet. The freeze waits for the action. */
    <T> Optional<T> beforeFreeze(Job job, Supplier<T> action);

    /** Returns the moves that have not ended on this node. */
    List<OpenMove> openMoves();

    /**
     * Resumes or discards this node's frozen copy of a job.
     *
     * @throws OperatorException {@code not-in-doubt}
     */
    void resolve(String jobId, boolean resumes) throws OperatorException;

    /**
     * Returns the status of wait(2) of a job that has moved to this node. The status is stored before the first process
     * disappears from /proc, and survives a reboot. Empty if the job runs, or has died with its keeper.
     */
    OptionalInt waitStatus(Job job);

    /** Returns the file that receives the {@link #waitStatus}; empty at the first home. */
    Optional<Path> statusFile(Job job);

    /**
     * Returns the scratch directories of this node, each with the private version of a job that has moved here, as far
     * as that exists.
     */
    Map<String, String> scratchDirectories(Job job);

    /**
     * Returns where a job that no longer runs here has had a scratch directory. Empty if the job has only left to get
     * its guard, and will use that directory again.
     */
    Optional<String> abandonedScratch(Job job, String directory);

    /** Removes a directory with the rights of a job that has moved to this node. */
    void removeTree(Job job, String path);

    /** Returns why the user of a running job cannot open one of some files, in the mounts of this node. */
    Optional<String> openingObstacle(Job job, List<FileOpening> files) throws IOException;

    /** Returns the state of the files of a job whose first home is this node. Empty if there is nothing to report. */
    Optional<ReturnState> returnOf(String jobId);

    /** Returns the jobs that have left, but use streams of this node. */
    Set<String> relayedJobs();

    /** Begins to free these jobs from the streams of this node. */
    void freeRelayedJobs(Predicate<String> isMeant);

    /** Returns whether a shutdown may have sent a signal to a process that stands in for a job. May wait for 2 s. */
    boolean isOfShutdown(int signal, int senderPid, boolean isFromOwner);

    /**
     * Returns whether a process is a pump, a helper of a job network, a stub, a child of a stub, or a part of a frozen
     * copy.
     */
    boolean owns(int pid);

    /** Returns the id of the job for which a process of this node is the stub. */
    Optional<String> jobOfStub(int pid);
}
