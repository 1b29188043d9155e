package org.fulcrum.runtime.jobmanager;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.job.JobWait;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.job.move.JobTransport;

/**
 * Moves a job that still waits for its protection. The request stays behind on this node, so each move has a warning,
 * and load balancing leaves the job alone. Thread-safe.
 */
record UnguardedTransport(JobTransport transport) implements JobTransport {
    private static final Reason LOSS = Obstacle.UNPROTECTED.warning(
            "the job still waits for its protection, and stays unprotected after it has left this node");

    @Override
    public Verdict explain(Job job, Optional<String> node, JobMoves.Options options) {
        Verdict verdict = transport.explain(job, node, options);
        Reason loss = options.blockersAmong(List.of(LOSS)).stream().findFirst().orElse(LOSS);
        List<Reason> reasons =
                Stream.concat(verdict.reasons().stream(), Stream.of(loss)).toList();
        return Verdict.of(reasons, verdict.estimatedBytes(), verdict.estimatedPauseMillis())
                .withTotalMillis(verdict.estimatedTotalMillis());
    }

    @Override
    public MoveResult move(Job job, String node, JobMoves.Options options, Consumer<Reason> warnings)
            throws OperatorException {
        List<Reason> blockers = options.blockersAmong(List.of(LOSS));
        MoveResult result =
                blockers.isEmpty() ? transport.move(job, node, options, warnings) : new MoveResult.Refused(blockers);
        if (result.succeeded()) {
            warnings.accept(LOSS);
        }
        return result;
    }

    @Override
    public Predicate<String> possibleHomes(Job job) throws OperatorException {
        return transport.possibleHomes(job);
    }

    @Override
    public void seekRoom(Job job, MoveResult failure, boolean isTemporary) {
        transport.seekRoom(job, failure, isTemporary);
    }

    @Override
    public Optional<JobWait> waitOf(Job job) {
        return transport.waitOf(job);
    }

    @Override
    public boolean rollsBackCheaply() {
        return transport.rollsBackCheaply();
    }
}
