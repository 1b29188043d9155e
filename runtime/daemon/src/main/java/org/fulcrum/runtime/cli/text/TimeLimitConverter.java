package org.fulcrum.runtime.cli.text;

import java.time.Duration;
import org.fulcrum.runtime.input.Durations;
import picocli.CommandLine;

/** Reads a time limit as sbatch does. A number without a unit means minutes, and the result has whole minutes. */
public final class TimeLimitConverter implements CommandLine.ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
        return Durations.parseMinutes(text.strip())
                .map(time -> Math.ceilDiv(time.toSeconds(), 60))
                .filter(minutes -> minutes > 0 && minutes <= Integer.MAX_VALUE)
                .map(Duration::ofMinutes)
                .orElseThrow(() -> new CommandLine.TypeConversionException(
                        "'" + text + "' must be a time above 0, such as 90 for minutes, 4:00:00, 2-00:00 or 12h"));
    }
}
