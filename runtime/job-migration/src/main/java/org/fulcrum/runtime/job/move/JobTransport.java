package org.fulcrum.runtime.job.move;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.job.JobWait;
import org.fulcrum.runtime.job.Job;

/** Gives jobs of this node a new home. Thread-safe. */
public interface JobTransport {
    /** Returns whether a job could move, without stopping it. Without a node, files count as shared. */
    Verdict explain(Job job, Optional<String> node, JobMoves.Options options);

    /**
     * Gives a job a new home, or stores it in {@link Job#STORAGE}, and waits for the result. Members that are away come
     * home first.
     *
     * @param warnings receives the warnings about a job that has moved
     * @throws OperatorException {@code in-doubt} if the job stays frozen until the target answers
     */
    MoveResult move(Job job, String node, JobMoves.Options options, Consumer<Reason> warnings) throws OperatorException;

    /**
     * Returns a test for the nodes that may become the home of a job.
     *
     * @throws OperatorException with the code of an obstacle, if there is no such node
     */
    default Predicate<String> possibleHomes(Job job) throws OperatorException {
        return _ -> true;
    }

    /**
     * Follows each failed attempt of a drain. The transport may now ask for room, which {@link #waitOf} then reports.
     */
    default void seekRoom(Job job, MoveResult failure, boolean isTemporary) {}

    /** Returns what a job waits for, outside of Fulcrum. A drain leaves the job alone meanwhile. Does not block. */
    default Optional<JobWait> waitOf(Job job) {
        return Optional.empty();
    }

    /** Returns whether a move that has failed has cost no more than a freeze. */
    default boolean rollsBackCheaply() {
        return true;
    }
}
