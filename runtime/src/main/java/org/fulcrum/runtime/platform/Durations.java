package org.fulcrum.runtime.platform;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Reads lengths of time as people write them. */
public final class Durations {
    private static final int MAX_CHARS = 60;
    private static final Pattern PART =
            Pattern.compile("\\G\\s*([0-9]{1,9})\\s*(ms|s|min|m|h|d)\\s*", Pattern.CASE_INSENSITIVE);

    private Durations() {}

    /** Reads a text such as {@code 500 ms}, {@code 5m} or {@code 1h30m}. Each number needs a unit. */
    public static Optional<Duration> parse(String text) {
        List<MatchResult> parts = text.length() > MAX_CHARS
                ? List.of()
                : PART.matcher(text).results().toList();
        return parts.isEmpty() || parts.getLast().end() < text.length()
                ? Optional.empty()
                : parts.stream()
                        .map(part -> Duration.of(Long.parseLong(part.group(1)), unit(part.group(2))))
                        .reduce(Duration::plus);
    }

    private static ChronoUnit unit(String word) {
        return switch (word.toLowerCase(Locale.ROOT)) {
            case "ms" -> ChronoUnit.MILLIS;
            case "s" -> ChronoUnit.SECONDS;
            case "h" -> ChronoUnit.HOURS;
            case "d" -> ChronoUnit.DAYS;
            default -> ChronoUnit.MINUTES;
        };
    }
}
