package org.fulcrum.runtime.move.steps;

import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.linux.trace.TraceeEnded;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.process.MoveFailed;

/** Ends moves and determines their results. */
public final class MoveEnd {
    private MoveEnd() {}

    /** Carries out a move and returns its result. If a step fails, ends the move. Passes {@link MoveBroken} on. */
    static MoveResult resultOf(ManagedProcess process, Move move, MoveProgress progress) {
        try {
            move.carryOut();
            return succeed(process, progress);
        } catch (MoveFailed e) {
            process.endMove();
            return e.processEnded() ? new MoveResult.Ended() : progress.rolledBack(e.reason());
        } catch (TraceeEnded e) {
            process.endMove();
            return new MoveResult.Ended();
        } catch (MoveBroken e) {
            throw e;
        } catch (RuntimeException | Error e) {
            process.endMove();
            return progress.rolledBack(Reason.blocker("internal", Failures.describe(e)));
        }
    }

    /** Ends a move that succeeded, and records its cost. */
    public static MoveResult succeed(ManagedProcess process, MoveProgress progress) {
        process.endMove();
        MoveCost cost = progress.cost();
        process.recordMove(cost);
        return new MoveResult.Moved(cost);
    }
}
