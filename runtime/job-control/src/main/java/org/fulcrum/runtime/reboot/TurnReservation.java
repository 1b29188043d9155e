package org.fulcrum.runtime.reboot;

import java.io.IOException;
import java.time.Duration;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.work.NodeClock;

/**
 * The reservation of a blocked node, which begins when its blockers reach their time limits. Until then, Slurm starts
 * only jobs that end before the node's turn. Thread-safe.
 */
final class TurnReservation {
    /** A reservation that nobody removes ends after this time. The node renews it after half of this time. */
    private static final Duration LENGTH = Duration.ofHours(1);

    private final SlurmController slurm;
    private final NodeClock clock;
    private final String node;
    private volatile long wantedSeconds;
    private volatile long startSeconds;
    private volatile boolean mayExist;
    private boolean usesSecondName = true;

    /** With {@code mayExist}, an earlier daemon may have left a reservation. */
    TurnReservation(SlurmController slurm, NodeClock clock, String node, boolean mayExist) {
        this.slurm = slurm;
        this.clock = clock;
        this.node = node;
        this.mayExist = mayExist;
    }

    private String name(boolean isSecond) {
        return "fulcrum-reboot-" + SlurmController.slurmName(node) + (isSecond ? "-b" : "-a");
    }

    /** Returns whether the reservation fits blockers that end at a time, in seconds since 1970. */
    boolean fits(long endSeconds) {
        return endSeconds != 0
                && endSeconds == wantedSeconds
                && clock.epochMillis() / 1000 < startSeconds + LENGTH.toSeconds() / 2;
    }

    boolean mayExist() {
        return mayExist;
    }

    /**
     * Slurm cannot move the start of a reservation that has begun. So two names take turns, and the node is never
     * without a reservation.
     */
    synchronized void set(long endSeconds) throws IOException {
        if (wantedSeconds == 0) {
            remove();
        }
        long now = clock.epochMillis() / 1000;
        mayExist = true;
        wantedSeconds = 0;
        usesSecondName = !usesSecondName;
        slurm.reserveLater(name(usesSecondName), node, Math.max(0, endSeconds - now), LENGTH.toMinutes());
        slurm.removeReservation(name(!usesSecondName));
        startSeconds = Math.max(endSeconds, now);
        wantedSeconds = endSeconds;
    }

    synchronized void remove() throws IOException {
        wantedSeconds = 0;
        if (mayExist) {
            slurm.removeReservation(name(false));
            slurm.removeReservation(name(true));
            mayExist = false;
        }
    }
}
