package org.fulcrum.runtime.scheduling;

import org.fulcrum.runtime.api.mpi.MpiJobId;
import org.fulcrum.runtime.core.balance.Parameters;
import org.fulcrum.runtime.core.mpi.LinkSpeeds;
import org.fulcrum.runtime.mailbox.RankReading;
import org.fulcrum.runtime.move.Engine;

/**
 * How a new program is placed, if it may be an MPI rank. The planner of its job needs about 3 s of samples. Only a rank
 * with much traffic waits for that, because it may be slower on another node.
 */
enum RankStart {
    /** The rank has not run long enough to show its traffic. */
    TOO_EARLY,
    FOR_PLANNER,
    LIKE_ANY_PROGRAM;

    /** CPU time after which a rank has left {@code MPI_Init} and made some steps, in milliseconds. */
    private static final long MIN_USED_MILLIS = 300;

    /** A rank has much traffic if a link would need this part of the rank's CPU time for it. */
    private static final double MAX_LINK_TIME = 0.1;

    static RankStart of(PendingPlacement program, Engine engine, Parameters parameters) {
        if (program.requestedByUser() || !parameters.automation().movesProcesses()) {
            return LIKE_ANY_PROGRAM;
        }
        return engine.ranks(program.key()::equals).stream()
                .map(RankReading::counters)
                .filter(counters -> MpiJobId.isPlanned(counters.size()))
                .map(counters -> of(counters.sentBytes(), PendingPlacement.totalMillis(program.key())))
                .findFirst()
                .orElse(LIKE_ANY_PROGRAM);
    }

    private static RankStart of(long sentBytes, long usedMillis) {
        if (sentBytes / LinkSpeeds.ASSUMED > MAX_LINK_TIME * Math.max(MIN_USED_MILLIS, usedMillis) / 1e3) {
            return FOR_PLANNER;
        }
        return usedMillis < MIN_USED_MILLIS ? TOO_EARLY : LIKE_ANY_PROGRAM;
    }
}
