package org.fulcrum.runtime.cli.text;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.input.Durations;
import picocli.CommandLine;

/** Reads a point in time from the command line: an age, a day, or a time as Fulcrum prints it. */
public final class TimeConverter implements CommandLine.ITypeConverter<Instant> {
    private static final Pattern TIME =
            Pattern.compile("(?i)(\\d{4}-\\d\\d-\\d\\d)(?:[T ](\\d\\d:\\d\\d(?::\\d\\d(?:\\.\\d+)?)?) ?(\\S+)?)?");

    @Override
    public Instant convert(String text) {
        return parse(text.strip(), ZonedDateTime.now(ZoneId.systemDefault()))
                .orElseThrow(
                        () -> new CommandLine.TypeConversionException(
                                "'" + PlainText.shortened(text, 60)
                                        + "' must be an age such as 30m or 1h30m, today, yesterday, or a time such as 2026-03-01 12:00"));
    }

    /** A time without a zone is in the zone of {@code now}. A time without a day is of today, as for sacct. */
    static Optional<Instant> parse(String text, ZonedDateTime now) {
        Matcher time = TIME.matcher(text);
        try {
            if (time.matches()) {
                return Optional.of(LocalDate.parse(time.group(1))
                        .atTime(time.group(2) == null ? LocalTime.MIDNIGHT : LocalTime.parse(time.group(2)))
                        .atZone(time.group(3) == null ? now.getZone() : ZoneId.of(time.group(3)))
                        .toInstant());
            }
            if (text.matches("\\d\\d:\\d\\d(:\\d\\d)?")) {
                return Optional.of(now.with(LocalTime.parse(text)).toInstant());
            }
            return switch (text.toLowerCase(Locale.ROOT)) {
                case "now" -> Optional.of(now.toInstant());
                case "today" ->
                    Optional.of(now.toLocalDate().atStartOfDay(now.getZone()).toInstant());
                case "yesterday" ->
                    Optional.of(now.toLocalDate()
                            .minusDays(1)
                            .atStartOfDay(now.getZone())
                            .toInstant());
                default -> age(text).map(now.toInstant()::minus);
            };
        } catch (DateTimeException wrong) {
            return Optional.empty();
        }
    }

    /** Slurm's formats count only if the text is marked as an age, because 03-01 looks like a day. */
    private static Optional<Duration> age(String text) {
        String length = text.replaceFirst("(?i)^(now)?-| ago$", "");
        return length.equals(text) ? Durations.parseUnits(text) : Durations.parse(length);
    }
}
