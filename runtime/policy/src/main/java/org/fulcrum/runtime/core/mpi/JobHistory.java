package org.fulcrum.runtime.core.mpi;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import org.fulcrum.runtime.api.mpi.RankSample;

/**
 * The samples of all ranks since the last migration of a rank. A job may have steps of 1 ms or of 20 s, so this class
 * chooses how many samples a mean needs.
 */
final class JobHistory {
    /** A rank without a newer sample is missing, in milliseconds. */
    private static final long MAX_SAMPLE_AGE_MILLIS = 5_000;

    /** Max difference between the halves of a steady period, as a part of their mean. */
    private static final double MAX_DIFFERENCE = 0.2;

    /** With fewer messages per rank in half a period, one step more or less would distort the speed. */
    private static final double MIN_MESSAGES = 20;

    /** Other load that is younger is probably a short command, for which no rank should migrate. */
    private static final int LASTING_LOAD_SAMPLES = 8;

    private static final int MAX_HALF = RankHistory.MAX_SAMPLES / 2;

    private final int size;
    private final Map<Integer, RankHistory> ranks = new TreeMap<>();

    JobHistory(int size) {
        this.size = size;
    }

    void add(RankSample sample, long nowMillis) {
        RankHistory rank = ranks.computeIfAbsent(sample.rank(), _ -> new RankHistory(sample));
        if (!rank.latest().node().equals(sample.node())) {
            clear();
        }
        rank.add(sample, nowMillis);
    }

    void clear() {
        ranks.values().forEach(RankHistory::clear);
    }

    /** Returns the number of ranks without a recent sample. */
    int missingRanks(long nowMillis) {
        long recent = ranks.values().stream()
                .filter(rank -> nowMillis - rank.latestMillis() <= MAX_SAMPLE_AGE_MILLIS)
                .count();
        return size - (int) recent;
    }

    String firstProcess() {
        return Objects.requireNonNull(ranks.get(0)).latest().process();
    }

    boolean hasProcess(Set<String> processes) {
        return ranks.values().stream()
                .anyMatch(rank -> processes.contains(rank.latest().process()));
    }

    /** Returns the number of samples that each rank has. */
    int length() {
        return ranks.size() < size
                ? 0
                : ranks.values().stream().mapToInt(RankHistory::size).min().orElse(0);
    }

    /** Returns the mean of the shortest steady period with at least this many samples. */
    Optional<JobProfile> steadyProfile(int minSamples) {
        return steadyProfile(minSamples, 0);
    }

    /** Returns the mean of the shortest steady period, without the load of programs that have just started. */
    Optional<JobProfile> lastingProfile() {
        return steadyProfile(2, LASTING_LOAD_SAMPLES);
    }

    private Optional<JobProfile> steadyProfile(int minSamples, int loadSamples) {
        int length = length();
        for (int half = Math.max(1, minSamples / 2); 2 * half <= length; half *= 2) {
            if (half >= MAX_HALF || isSteady(half)) {
                return Optional.of(profile(2 * half, loadSamples)).filter(profile -> profile.speed() > 0);
            }
        }
        return Optional.empty();
    }

    JobProfile profile(int samples) {
        return profile(samples, 0);
    }

    private JobProfile profile(int samples, int loadSamples) {
        return new JobProfile(ranks.values().stream()
                .map(rank -> rank.mean(samples, loadSamples))
                .toList());
    }

    private boolean isSteady(int half) {
        double messages = ranks.values().stream()
                .mapToDouble(rank -> half * rank.mean(0, half, RankSample::messages))
                .sum();
        return messages >= MIN_MESSAGES * size
                && isSteady(half, RankSample::messages)
                && isSteady(half, sample -> sample.times().computing());
    }

    private boolean isSteady(int half, ToDoubleFunction<RankSample> figure) {
        double difference = 0;
        double sum = 0;
        for (RankHistory rank : ranks.values()) {
            double newer = rank.mean(0, half, figure);
            double older = rank.mean(half, 2 * half, figure);
            difference += Math.abs(newer - older);
            sum += (newer + older) / 2;
        }
        return difference <= MAX_DIFFERENCE * sum;
    }
}
