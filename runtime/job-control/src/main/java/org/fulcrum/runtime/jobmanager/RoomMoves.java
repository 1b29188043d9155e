package org.fulcrum.runtime.jobmanager;

import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.security.Caller;

/**
 * Migrates the jobs of this node that make room for a waiting Slurm job. Thread-safe.
 *
 * @param isAutomatic tests whether nodes may move a process without the order of a person
 */
record RoomMoves(JobMover mover, IntPredicate isAutomatic) {
    private static final JobMoves.Options OPTIONS =
            new JobMoves.Options(false, false, MoveTiming.DEFAULT, MoveCause.ROOM);

    /** A trial returns the expected cost. */
    MoveResult move(JobRequest.MoveForRoom request, Caller caller) throws OperatorException {
        String self = mover.ports().self();
        Job job = mover.ports().jobs().running().stream()
                .filter(found -> found.slurmId().equals(request.slurmId()))
                .findFirst()
                .orElseThrow(() ->
                        new OperatorException("unknown-job", self + " does not manage Slurm job " + request.slurmId()));
        if (!mover.ports().jobs().members(job).stream().allMatch(isAutomatic::test)) {
            throw new OperatorException("held", "job " + job.label() + " is excluded from automatic migrations");
        }
        if (!request.isTrial()) {
            return mover.move(new JobMover.Order(
                    job, request.to(), OPTIONS, caller.node(), JobMover.Origin.AUTOMATIC, request.reason()));
        }
        Verdict verdict = mover.transports().apply(job).explain(job, Optional.of(request.to()), OPTIONS);
        List<Reason> blockers = OPTIONS.blockersAmong(verdict.reasons());
        return blockers.isEmpty()
                ? new MoveResult.Moved(new MoveCost(
                        self,
                        request.to(),
                        verdict.estimatedBytes(),
                        verdict.estimatedTotalMillis(),
                        verdict.estimatedPauseMillis()))
                : new MoveResult.Refused(blockers);
    }
}
