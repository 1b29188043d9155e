package org.fulcrum.runtime.api.readiness;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** How many jobs, cores or nodes have each answer. */
public record Share(long yes, long no, long unknown) {
    static <T> Share of(List<T> items, Function<T, Prospect.Answer> answer, ToLongFunction<T> weight) {
        Map<Prospect.Answer, Long> sums =
                items.stream().collect(Collectors.groupingBy(answer, Collectors.summingLong(weight)));
        return new Share(
                sums.getOrDefault(Prospect.Answer.YES, 0L),
                sums.getOrDefault(Prospect.Answer.NO, 0L),
                sums.getOrDefault(Prospect.Answer.UNKNOWN, 0L));
    }

    /** Returns the sum of all answers. */
    public long total() {
        return yes + no + unknown;
    }

    /** Returns the percentage of the answer "yes", rounded down. */
    public long percent() {
        return 100 * yes / Math.max(1, total());
    }
}
