package org.fulcrum.runtime.core.mpi;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import org.fulcrum.runtime.api.mpi.RankSample;
import org.fulcrum.runtime.api.mpi.RankTimes;

/** Learns the speed of each node's link from the traffic of jobs. Thread-safe, because planners share it. */
public final class LinkSpeeds {
    /** Speed of an unknown link in bytes per second: 1 Gbit/s. */
    public static final double ASSUMED = 125e6;

    /** An old job assumes 10 Gbit/s. If that is wrong, the attempt costs only a small part of its run time. */
    private static final double ASSUMED_BY_OLD_JOB = 1250e6;

    private static final double OLD_JOB_SECONDS = 600;
    private static final long MEASUREMENT_LIFE_MILLIS = 3_600_000;

    /** Data that waits for a smaller part of the time says little about the link. */
    private static final double MIN_SENDING = 0.05;

    /** With fewer bytes per second, data waits for a busy receiver, and not for the link. */
    private static final double MIN_TRAFFIC = 1e6;

    private final Map<String, Measurement> measurements = new HashMap<>();

    private record Measurement(double bytesPerSecond, long atMillis) {}

    /** Creates a table without measurements. */
    public LinkSpeeds() {}

    /** Stores the speeds of the links for which the data of a job has waited. */
    synchronized void learnFrom(JobProfile job, long nowMillis) {
        Map<String, Double> traffic = job.linkTraffic();
        job.ranksByNode().forEach((node, ranks) -> {
            double bytes = traffic.getOrDefault(node, 0.0);
            double sending = max(ranks, RankTimes::sending);
            if (sending >= MIN_SENDING && bytes >= MIN_TRAFFIC) {
                measurements.put(node, new Measurement(bytes / sending, nowMillis));
            }
        });
    }

    /** Returns the speed that a job must expect of each link, in bytes per second. */
    synchronized ToDoubleFunction<String> expectedBy(JobProfile job, double ageSeconds, long nowMillis) {
        measurements.values().removeIf(old -> nowMillis - old.atMillis > MEASUREMENT_LIFE_MILLIS);
        Map<String, Double> traffic = job.linkTraffic();
        Map<String, Double> speeds = new HashMap<>();
        job.ranksByNode().forEach((node, ranks) -> {
            double bytes = traffic.getOrDefault(node, 0.0);
            // The link cannot cost more time than the ranks wait.
            speeds.put(node, bytes / Math.max(MIN_SENDING, max(ranks, RankTimes::waiting)));
        });
        Map<String, Measurement> known = Map.copyOf(measurements);
        double assumed = known.values().stream()
                .mapToDouble(Measurement::bytesPerSecond)
                .average()
                .orElse(ageSeconds < OLD_JOB_SECONDS ? ASSUMED : ASSUMED_BY_OLD_JOB);
        return node -> Math.max(
                speeds.getOrDefault(node, 0.0),
                Optional.ofNullable(known.get(node))
                        .map(Measurement::bytesPerSecond)
                        .orElse(assumed));
    }

    private static double max(List<RankSample> ranks, ToDoubleFunction<RankTimes> time) {
        return ranks.stream().map(RankSample::times).mapToDouble(time).max().orElse(0);
    }
}
