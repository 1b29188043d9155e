package org.fulcrum.runtime.api.balancing;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * The latest decisions of a site, and its gains. The names of the components are keys of the stored format.
 *
 * @param decisions the latest first
 * @param hours the oldest first; hours without a gain or a cost are left out
 */
public record BalancingHistory(List<BalancingDecision> decisions, List<Hour> hours) {
    /** The history of a site in which nothing has happened. */
    public static final BalancingHistory NONE = new BalancingHistory(List.of(), List.of());

    /** Max number of decisions. */
    public static final int MAX_DECISIONS = 100;

    /** The period of the longest total. */
    public static final Duration WEEK = Duration.ofDays(7);

    /** The totals of one hour, by the words of {@link Gain}. */
    public record Hour(Instant start, Map<String, Double> amounts) {
        /** Returns the combination of two totals of the same hour. */
        public Hour merge(Hour other, BinaryOperator<Double> combination) {
            Map<String, Double> all = new TreeMap<>(amounts);
            other.amounts.forEach((gain, amount) -> all.merge(gain, amount, combination));
            return new Hour(start, all);
        }
    }

    /** Joins two copies of a history. Each copy may have missed something, so the larger total of an hour counts. */
    public BalancingHistory join(BalancingHistory other) {
        return merge(other, Math::max);
    }

    /** Adds news, whose amounts this history does not contain yet. */
    public BalancingHistory plus(BalancingHistory news) {
        return merge(news, Double::sum);
    }

    private BalancingHistory merge(BalancingHistory other, BinaryOperator<Double> combination) {
        Map<String, BalancingDecision> byId = new LinkedHashMap<>();
        Stream.concat(decisions.stream(), other.decisions.stream())
                .forEach(next ->
                        byId.merge(next.id(), next, (a, b) -> a.outcome().isPresent() ? a : b));
        NavigableMap<Instant, Hour> byStart = new TreeMap<>();
        Stream.concat(hours.stream(), other.hours.stream())
                .forEach(next -> byStart.merge(next.start, next, (a, b) -> a.merge(b, combination)));
        return new BalancingHistory(
                byId.values().stream()
                        .sorted(Comparator.comparing(BalancingDecision::time).reversed())
                        .limit(MAX_DECISIONS)
                        .toList(),
                List.copyOf(byStart.values()));
    }

    /** Returns the decisions since a time, and the hours that begin after it. */
    public BalancingHistory since(Instant time) {
        return new BalancingHistory(
                decisions.stream()
                        .filter(decision -> decision.time().isAfter(time))
                        .toList(),
                hours.stream().filter(hour -> hour.start.isAfter(time)).toList());
    }

    /** Returns the sum of all hours. */
    public double total(Gain gain) {
        return hours.stream()
                .mapToDouble(hour -> hour.amounts.getOrDefault(gain.word(), 0.0))
                .sum();
    }
}
