package org.fulcrum.runtime.cli.text;

import java.time.Duration;
import org.fulcrum.runtime.input.Durations;
import picocli.CommandLine;

/** Reads a length of time from the command line. A number without a unit means seconds. */
public final class DurationConverter implements CommandLine.ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
        // For drain, a negative number has always meant no limit.
        return Durations.parseSeconds(text.strip().replaceFirst("^-[0-9]+$", "0"))
                .orElseThrow(
                        () -> new CommandLine.TypeConversionException(
                                "'" + text
                                        + "' must be a number of seconds, or a time such as 90s, 5m or 1h30m, or as in Slurm, 1:30:00"));
    }
}
