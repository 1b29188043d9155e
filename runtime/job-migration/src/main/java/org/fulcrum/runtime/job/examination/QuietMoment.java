package org.fulcrum.runtime.job.examination;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.ResetRules;
import org.fulcrum.runtime.job.socket.OutsideConnection;
import org.fulcrum.runtime.job.socket.UnixTraffic;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.move.steps.MoveProgress;

/** Lets a freeze wait until the job's outside connections are quiet. All waits of one move share one timeout. */
public final class QuietMoment {
    private static final Duration POLL = Duration.ofMillis(50);

    private List<OutsideConnection> connections = List.of();
    private ResetRules.Occasion occasion = ResetRules.Occasion.MOVE;
    private Duration waited = Duration.ZERO;

    /** Takes the connections of the latest examination. */
    public void follow(JobInventory inventory) {
        connections = inventory.outsideConnections();
        occasion = inventory.scope().resets().occasion();
    }

    public void await(MoveProgress progress) throws JobRefused, MoveFailed {
        Optional<OutsideConnection> busy = firstBusy();
        while (busy.isPresent() && waited.compareTo(occasion.timeout()) < 0) {
            long start = System.nanoTime();
            progress.failIfCancelled();
            LockSupport.parkNanos(POLL.toNanos());
            busy = firstBusy();
            waited = waited.plusNanos(System.nanoTime() - start);
        }
        if (busy.isPresent() && occasion.needsQuiet()) {
            throw new JobRefused(ObstacleKind.OUTSIDE_CONNECTION.blocker("the connection to "
                    + PlainText.ofBytes(busy.get().peer().word()) + " was in use for "
                    + occasion.timeout().toSeconds()
                    + " s, or the job awaited data on it; a reset could cut the data short; try again later"
                    + (occasion == ResetRules.Occasion.MOVE ? ", or use --reset-connections" : "")));
        }
    }

    private Optional<OutsideConnection> firstBusy() {
        return connections.stream()
                .filter(connection -> !connection.isQuiet())
                .findFirst()
                .or(() -> UnixTraffic.firstActive(connections));
    }
}
