package org.fulcrum.runtime.input;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.IntToLongFunction;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads lengths of time as people write them. The C programs pass such texts to the daemon, and have no parser. */
public final class Durations {
    private static final int MAX_CHARS = 60;
    private static final Pattern PART = Pattern.compile("\\G\\s*([0-9]{1,9}(?:\\.[0-9]{1,9})?)\\s*([A-Za-z]+)\\s*");
    private static final Pattern SLURM =
            Pattern.compile("(?=.*[:-])(?:(\\d{1,5})-)?(\\d{1,9})(?::(\\d{1,9}))?(?::(\\d{1,9}))?");

    private Durations() {}

    /**
     * Reads a time with units, or in one of Slurm's formats M:S, H:M:S, D-H, D-H:M and D-H:M:S. Refuses a bare number.
     */
    public static Optional<Duration> parse(String text) {
        Matcher time = SLURM.matcher(text.strip());
        if (!time.matches()) {
            return parseUnits(text);
        }
        IntToLongFunction part = group -> time.group(group) == null ? 0 : Long.parseLong(time.group(group));
        boolean beginsWithHours = time.group(1) != null || time.group(4) != null;
        return Optional.of(
                beginsWithHours
                        ? Duration.ofDays(part.applyAsLong(1))
                                .plusHours(part.applyAsLong(2))
                                .plusMinutes(part.applyAsLong(3))
                                .plusSeconds(part.applyAsLong(4))
                        : Duration.ofMinutes(part.applyAsLong(2)).plusSeconds(part.applyAsLong(3)));
    }

    /** Reads a text such as {@code 500 ms}, {@code 1.5h} or {@code 1h30m}. Each number needs a unit. */
    public static Optional<Duration> parseUnits(String text) {
        List<MatchResult> parts = text.length() > MAX_CHARS
                ? List.of()
                : PART.matcher(text).results().toList();
        if (parts.isEmpty() || parts.getLast().end() < text.length()) {
            return Optional.empty();
        }
        double millis = parts.stream()
                .mapToDouble(part -> Double.parseDouble(part.group(1))
                        * 1000
                        * secondsPer(part.group(2)).orElse(Double.NaN))
                .sum();
        return Double.isNaN(millis) ? Optional.empty() : Optional.of(Duration.ofMillis(Math.round(millis)));
    }

    /** Reads a text as {@link #parse} does, but takes a whole number without a unit for seconds. */
    public static Optional<Duration> parseSeconds(String text) {
        return text.matches("[0-9]{1,18}") ? Optional.of(Duration.ofSeconds(Long.parseLong(text))) : parse(text);
    }

    /** Reads a text as {@link #parse} does, but takes a whole number without a unit for minutes, as Slurm does. */
    public static Optional<Duration> parseMinutes(String text) {
        return text.matches("[0-9]{1,12}") ? Optional.of(Duration.ofMinutes(Long.parseLong(text))) : parse(text);
    }

    /** Returns the length of a unit of time, in any letter case; empty for other words. */
    public static OptionalDouble secondsPer(String unit) {
        return switch (unit.toLowerCase(Locale.ROOT)) {
            case "ms", "msec" -> OptionalDouble.of(1e-3);
            case "s", "sec", "secs", "second", "seconds" -> OptionalDouble.of(1);
            case "m", "min", "mins", "minute", "minutes" -> OptionalDouble.of(60);
            case "h", "hr", "hour", "hours" -> OptionalDouble.of(3600);
            case "d", "day", "days" -> OptionalDouble.of(86_400);
            case "w", "week", "weeks" -> OptionalDouble.of(7 * 86_400);
            default -> OptionalDouble.empty();
        };
    }
}
