package org.fulcrum.runtime.move.rules;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.unit.ByteSize;
import org.fulcrum.runtime.core.precopy.Forecast;
import org.fulcrum.runtime.core.precopy.MemoryUse;
import org.fulcrum.runtime.linux.sys.Bandwidth;
import org.fulcrum.runtime.precopy.PrecopyStatus;

/**
 * Estimates the pause and the duration of a move. The pause consists of fixed work per process and thread, the search
 * for pages, and the transfer of the pages that the rounds have left. The speed of the fixed work and the speed of the
 * transfer to each node follow the earlier moves of this node. Thread-safe.
 */
public final class MoveEstimate {
    /** Assumed fixed work in the pause, in milliseconds. */
    static final double PROCESS_MILLIS = 20;

    static final double THREAD_MILLIS = 0.3;

    /** Time before and after the pause of a move without rounds, in milliseconds. */
    private static final double PREPARATION_MILLIS = 50;

    /** Weight of the latest move. */
    private static final double WEIGHT = 0.5;

    /** Min size of a transfer whose speed is measured. */
    private static final long MIN_MEASURED_BYTES = 32L << 20;

    private static final int MAX_NODES = 1024;

    private final Map<String, Double> speedByNode = new HashMap<>();
    private double latestSpeed = PrecopyStatus.ASSUMED_BYTES_PER_SECOND;
    private double workFactor = 1;

    /** The measurements of a move. {@code pauseBytes} have travelled in the pause. */
    public record Figures(
            String node, int processes, int threads, long pauseBytes, double frozenMillis, PrecopyStatus rounds) {}

    /** Adds a completed move to the estimate. */
    public synchronized void addMove(Figures move) {
        double workMillis = workMillis(move.processes(), move.threads());
        if (move.rounds().sentBytes() >= MIN_MEASURED_BYTES) {
            addSpeed(move.node(), move.rounds().bytesPerSecond());
        } else if (move.pauseBytes() >= MIN_MEASURED_BYTES) {
            addSpeed(
                    move.node(),
                    move.pauseBytes()
                            * 1e3
                            / Math.max(move.frozenMillis() / 2, move.frozenMillis() - workFactor * workMillis));
        }
        double variableMillis = move.pauseBytes() * 1e3 / speedTo(Optional.of(move.node()))
                + move.rounds().scanMillis();
        if (variableMillis < move.frozenMillis() / 2 && workMillis > 0) {
            workFactor += WEIGHT * ((move.frozenMillis() - variableMillis) / workMillis - workFactor);
        }
    }

    /** A move under a limit shows nothing about the network. */
    private void addSpeed(String node, double bytesPerSecond) {
        if (!Bandwidth.OF_NODE.isLimited()) {
            if (speedByNode.size() >= MAX_NODES) {
                speedByNode.clear();
            }
            latestSpeed = speedByNode.merge(node, bytesPerSecond, (before, now) -> before + WEIGHT * (now - before));
        }
    }

    private double speedTo(Optional<String> node) {
        return Bandwidth.OF_NODE.limited(node.map(speedByNode::get).orElse(latestSpeed));
    }

    private static double workMillis(int processes, int threads) {
        return PROCESS_MILLIS * processes + THREAD_MILLIS * threads;
    }

    /**
     * Returns the verdict for some findings, with the estimates and a note about the rounds.
     *
     * @param timing must name its pause
     */
    public synchronized Verdict verdict(
            List<Reason> reasons, MemoryUse use, int processes, Optional<String> node, MoveTiming timing) {
        double speed = speedTo(node);
        Forecast forecast = Forecast.of(use, speed, timing.pauseMillis() / 1e3);
        double pauseMillis = workFactor * workMillis(processes, use.threads())
                + use.scanMillis()
                + forecast.pauseBytes() * 1e3 / speed;
        Verdict verdict = Verdict.of(reasons, use.bytes(), pauseMillis)
                .withTotalMillis(PREPARATION_MILLIS + forecast.copySeconds() * 1e3 + pauseMillis);
        return forecast.rounds() == 0 || !verdict.possible() || use.hotBytes() + use.bytesPerSecond() == 0
                ? verdict
                : verdict.withNote("writes", describe(use, forecast, speed));
    }

    private static String describe(MemoryUse use, Forecast forecast, double speed) {
        return String.format(
                Locale.ROOT,
                "the program changes %s within a second, and the network carries %s/s; %s",
                ByteSize.of(Math.round((double) use.changedBytes(1))),
                ByteSize.of(Math.round(speed)),
                forecast.slowsDown() ? "it will be slowed down in the last rounds" : "it runs during the copy");
    }
}
