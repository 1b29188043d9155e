package org.fulcrum.runtime.move.rules;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.unit.ByteSize;
import org.fulcrum.runtime.core.precopy.Forecast;
import org.fulcrum.runtime.core.precopy.MemoryUse;
import org.fulcrum.runtime.linux.sys.Bandwidth;
import org.fulcrum.runtime.platform.NodeReading;
import org.fulcrum.runtime.precopy.PrecopyStatus;

/**
 * Estimates the pause and the duration of a move. The pause consists of fixed work, the search for pages, and the
 * transfer of the pages that the rounds have left. The fixed work takes longer on overloaded nodes. Its speed, and the
 * speed of the transfer to each node, follow the earlier moves of this node. Thread-safe.
 */
public final class MoveEstimate {
    /** Assumed fixed work in the pause, in milliseconds. */
    static final double PROCESS_MILLIS = 20;

    static final double THREAD_MILLIS = 0.3;

    /** Fixed work for the namespaces, the helper processes and the records of a job. */
    private static final double JOB_MILLIS = 50;

    /** The warm-up does not cover job moves, so the first job waits while each JVM loads classes. */
    private static final double FIRST_DEPARTURE_MILLIS = 45;

    private static final double FIRST_ARRIVAL_MILLIS = 85;

    /** Slowdown of the fixed work if tasks always wait for a CPU on both nodes. Each ptrace call then waits too. */
    private static final double MAX_SLOWDOWN = 4;

    /** Time before and after the pause of a move without rounds, on idle nodes, in milliseconds. */
    private static final double PREPARATION_MILLIS = 100;

    /** Weight of the latest move. */
    private static final double WEIGHT = 0.5;

    /** Min size of a transfer whose speed is measured. */
    private static final long MIN_MEASURED_BYTES = 32L << 20;

    private static final int MAX_NODES = 1024;

    private final Map<String, Double> speedByNode = new HashMap<>();
    private double latestSpeed = PrecopyStatus.ASSUMED_BYTES_PER_SECOND;
    private final Map<Subject, Double> workFactors = new EnumMap<>(Subject.class);
    private final Set<String> jobTargets = new HashSet<>();
    private final String self;
    private volatile Function<String, NodeReading> readings = _ -> NodeReading.NONE;

    /** The two kinds of moves, which have different fixed work. */
    public enum Subject {
        PROCESS,
        JOB
    }

    public MoveEstimate(String self) {
        this.self = self;
    }

    /** Sets the source for the load of nodes, which gets a node's name. */
    public void setReadings(Function<String, NodeReading> source) {
        readings = source;
    }

    /** The measurements of a move. {@code pauseBytes} have travelled in the pause. */
    public record Figures(
            String node, int processes, int threads, long pauseBytes, double frozenMillis, PrecopyStatus rounds) {}

    /** Adds a completed move to the estimate. */
    public void addMove(Subject subject, Figures move) {
        addMove(subject, move, slowdown(Optional.of(move.node())));
    }

    private synchronized void addMove(Subject subject, Figures move, double slowdown) {
        double workMillis = slowdown * workMillis(subject, move.processes(), move.threads(), Optional.of(move.node()));
        double workFactor = workFactors.getOrDefault(subject, 1.0);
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
            workFactors.put(
                    subject, workFactor + WEIGHT * ((move.frozenMillis() - variableMillis) / workMillis - workFactor));
        }
        if (subject == Subject.JOB && jobTargets.size() < MAX_NODES) {
            jobTargets.add(move.node());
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

    private synchronized double speedTo(Optional<String> node) {
        return Bandwidth.OF_NODE.limited(node.map(speedByNode::get).orElse(latestSpeed));
    }

    private double workMillis(Subject subject, int processes, int threads, Optional<String> node) {
        double millis = PROCESS_MILLIS * processes + THREAD_MILLIS * threads;
        if (subject == Subject.PROCESS) {
            return millis;
        }
        boolean isFirstArrival = node.map(name -> !jobTargets.contains(name)).orElse(jobTargets.isEmpty());
        return millis
                + JOB_MILLIS
                + (jobTargets.isEmpty() ? FIRST_DEPARTURE_MILLIS : 0)
                + (isFirstArrival ? FIRST_ARRIVAL_MILLIS : 0);
    }

    private synchronized double learnedWorkMillis(Subject subject, int processes, int threads, Optional<String> node) {
        return workFactors.getOrDefault(subject, 1.0) * workMillis(subject, processes, threads, node);
    }

    /** Must be called without the lock, because the source of the readings has its own locks. */
    private double slowdown(Optional<String> node) {
        double waiting = waitingShare(readings.apply(self))
                + waitingShare(node.map(readings).orElse(NodeReading.NONE));
        return 1 + (MAX_SLOWDOWN - 1) * waiting / 2;
    }

    /** Returns the part of the time in which tasks wait for a CPU. Without PSI, it follows from the demand. */
    private static double waitingShare(NodeReading node) {
        if (node.cpuPressurePercent() >= 0) {
            return node.cpuPressurePercent() / 100;
        }
        return node.cpuCount() > 0 ? Math.clamp(node.demand() / node.cpuCount() - 1, 0, 1) : 0;
    }

    /**
     * Returns the verdict for some findings, with the estimates and a note about the rounds.
     *
     * @param timing must name its pause
     */
    public Verdict verdict(
            Subject subject,
            List<Reason> reasons,
            MemoryUse use,
            int processes,
            Optional<String> node,
            MoveTiming timing) {
        double speed = speedTo(node);
        double slowdown = slowdown(node);
        Forecast forecast = Forecast.of(use, speed, timing.pauseMillis() / 1e3);
        double pauseMillis = slowdown * learnedWorkMillis(subject, processes, use.threads(), node)
                + use.scanMillis()
                + forecast.pauseBytes() * 1e3 / speed;
        Verdict verdict = Verdict.of(reasons, use.bytes(), pauseMillis)
                .withTotalMillis(slowdown * PREPARATION_MILLIS + forecast.copySeconds() * 1e3 + pauseMillis);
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
