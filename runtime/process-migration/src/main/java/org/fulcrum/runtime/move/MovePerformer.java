package org.fulcrum.runtime.move;

import java.util.List;
import java.util.concurrent.Semaphore;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.core.residency.ResidencyMachine.State;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.process.ManagedProcesses;
import org.fulcrum.runtime.move.rules.Finding;
import org.fulcrum.runtime.move.steps.Examination;
import org.fulcrum.runtime.move.steps.MoveBroken;
import org.fulcrum.runtime.move.steps.MoveEnd;
import org.fulcrum.runtime.move.steps.MoveProgress;
import org.fulcrum.runtime.move.steps.Moves;
import org.fulcrum.runtime.move.steps.Recovery;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out moves that have begun, from the examination to their result. Whatever a step throws, the move ends and
 * the program runs on one node. Thread-safe.
 */
record MovePerformer(
        Moves moves, Examination examination, Recovery recovery, ManagedProcesses processes, Semaphore places) {
    private static final Logger LOG = LoggerFactory.getLogger(MovePerformer.class);

    /**
     * Max number of moves at a time; further moves wait, while their programs run. A node that stops orders hundreds of
     * homecomings at once, and their steps would time out.
     */
    private static final int MAX_MOVES = 32;

    MovePerformer(Moves moves, Examination examination, Recovery recovery, ManagedProcesses processes) {
        this(moves, examination, recovery, processes, new Semaphore(MAX_MOVES, true));
    }

    /** Moves a process to a node, on the caller's thread. Removes the process if it has ended meanwhile. */
    MoveResult perform(ManagedProcess process, String node, MoveProgress progress, MoveOrder order) {
        MoveResult result;
        places.acquireUninterruptibly();
        try {
            result = attempt(process, node, progress, order);
        } finally {
            places.release();
        }
        if (process.state() == State.LOST) {
            return result.succeeded()
                    ? result
                    : new MoveResult.Lost(Reason.blocker("host-lost", "the host " + process.node() + " is gone"));
        }
        if (!process.survives()) {
            processes.removeEnded(process);
            return result.succeeded() ? result : new MoveResult.Ended();
        }
        return result;
    }

    private MoveResult attempt(ManagedProcess process, String node, MoveProgress progress, MoveOrder order) {
        try {
            ManagedProcess.Away away = process.away();
            progress.skipRoundsUpTo(examination.maxBytesWithoutRounds(process, node, progress.timing()));
            return node.equals(process.key().home()) && away != null
                    ? moves.toHome(process, away, progress)
                    : moveAway(process, node, progress, order);
        } catch (OperatorException e) {
            process.endMove();
            return new MoveResult.Refused(List.of(Reason.blocker(e.code(), String.valueOf(e.getMessage()))));
        } catch (MoveBroken e) {
            return repair(process, node, progress, e);
        } catch (RuntimeException | Error e) {
            LOG.warn(LogEvent.INTERNAL_ERROR, "moving {} failed", process.key(), e);
            return rolledBack(process, e);
        }
    }

    private MoveResult moveAway(ManagedProcess process, String node, MoveProgress progress, MoveOrder order)
            throws OperatorException {
        Examination.Result examined = examination.examineMove(process, node, progress.id(), order);
        List<Reason> reasons = examined.verdict().reasons();
        if (examined.verdict().possible() && examined.reservation().isPresent()) {
            return moves.toHost(process, examined.reservation().get(), examined.files(), progress);
        }
        process.endMove();
        return reasons.stream().anyMatch(Finding.ENDED::causes)
                ? new MoveResult.Ended()
                : new MoveResult.Refused(reasons.stream()
                        .filter(r -> r.severity() == Reason.Severity.BLOCKER)
                        .toList());
    }

    private MoveResult repair(ManagedProcess process, String node, MoveProgress progress, MoveBroken failure) {
        recovery.repair(process);
        if (process.survives()) {
            LOG.warn(
                    LogEvent.INTERNAL_ERROR,
                    "a step of moving {} failed; the program continues on {}",
                    process.key(),
                    process.node(),
                    failure.getCause());
        }
        if (!process.node().equals(node)) {
            return rolledBack(process, failure);
        }
        progress.programResumed();
        return MoveEnd.succeed(process, progress);
    }

    private static MoveResult rolledBack(ManagedProcess process, Throwable failure) {
        process.endMove();
        return new MoveResult.RolledBack(Reason.blocker("internal", Failures.describe(failure)));
    }
}
