package org.fulcrum.runtime.slurm;

import java.time.Duration;
import java.util.Optional;
import java.util.function.IntToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads times as Slurm writes and reads them. */
public final class SlurmTime {
    private static final Pattern TIME = Pattern.compile("(?:(\\d{1,5})-)?(\\d{1,9})(?::(\\d{1,9}))?(?::(\\d{1,9}))?");

    private SlurmTime() {}

    /** Reads M, M:S, H:M:S, D-H, D-H:M or D-H:M:S. Returns empty for all other texts, such as {@code UNLIMITED}. */
    public static Optional<Duration> parse(String text) {
        Matcher time = TIME.matcher(text);
        if (!time.matches()) {
            return Optional.empty();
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
}
