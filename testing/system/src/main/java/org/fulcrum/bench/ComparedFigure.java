package org.fulcrum.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.bench.result.Samples;

/** The values of one figure in two builds, with one pair of values per round. Not thread-safe. */
final class ComparedFigure {
    /** A figure may be worse by this share. */
    static final double TOLERANCE = 0.15;

    private static final Set<String> COST_UNITS = Set.of("s", "ms", "µs", "kB", "MB", "% of a core");

    private final String name;
    private final String unit;
    private final List<Pair> rounds = new ArrayList<>();

    private record Pair(double own, double other) {
        double ratio() {
            return own == other ? 1 : own / other;
        }
    }

    /** How this build compares with the other build. */
    enum Verdict {
        WORSE,
        SAME,
        BETTER
    }

    ComparedFigure(String name, String unit) {
        this.name = name;
        this.unit = unit;
    }

    /** Returns true for the unit of a cost or a speed. Counts, such as the number of moves, are not compared. */
    static boolean isComparable(String unit) {
        return COST_UNITS.contains(unit) || unit.endsWith("/s");
    }

    /** Adds the values of a round. */
    void add(double own, double other) {
        rounds.add(new Pair(own, other));
    }

    String name() {
        return name;
    }

    String unit() {
        return unit;
    }

    /** Returns the median value of this build. */
    double own() {
        return samples(Pair::own).median();
    }

    /** Returns the median value of the other build. */
    double other() {
        return samples(Pair::other).median();
    }

    /** Returns one ratio per round: the value of this build divided by the value of the other build. */
    Samples ratios() {
        return samples(Pair::ratio);
    }

    /** Returns the same ratios in the order of the rounds. */
    List<Double> ratiosByRound() {
        return rounds.stream().map(Pair::ratio).toList();
    }

    /**
     * Returns the share by which the median may overstate the difference between the builds. This is the distance from
     * the median to the end of its confidence interval, on the side of the ratio 1. By a sign test, equal builds exceed
     * it in at most 3.2 % of comparisons with five or more rounds, for any kind of noise.
     */
    double spread() {
        Samples costs = samples(this::cost);
        double[] sorted = costs.values();
        int ignored = Math.max(0, sorted.length / 3 - 2);
        double median = costs.median();
        double bound = median >= 1 ? sorted[ignored] : sorted[sorted.length - 1 - ignored];
        return median == bound ? 0 : Math.max(median / bound, bound / median) - 1;
    }

    /** Returns the verdict. A difference counts only if it exceeds both the tolerance and the spread. */
    Verdict verdict() {
        double cost = samples(this::cost).median();
        double limit = 1 + Math.max(TOLERANCE, spread());
        return cost > limit ? Verdict.WORSE : 1 / cost > limit ? Verdict.BETTER : Verdict.SAME;
    }

    /** Returns true if more rounds are useful: the median exceeds the tolerance, but the rounds disagree. */
    boolean isInDoubt() {
        Samples costs = samples(this::cost);
        boolean allRoundsAgree = costs.values()[0] > 1 + TOLERANCE && verdict() == Verdict.WORSE;
        return costs.median() > 1 + TOLERANCE && !allRoundsAgree;
    }

    /** Returns the factor by which this build is worse. Half the speed counts like twice the time. */
    private double cost(Pair pair) {
        return COST_UNITS.contains(unit) ? pair.ratio() : 1 / pair.ratio();
    }

    private Samples samples(ToDoubleFunction<Pair> value) {
        return new Samples(Measurement.values(rounds, value));
    }
}
