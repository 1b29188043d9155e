package org.fulcrum.runtime.cli.select;

import org.fulcrum.runtime.input.NamePattern;
import picocli.CommandLine;

/** Reads a pattern such as {@code python3*} from the command line. */
public final class PatternConverter implements CommandLine.ITypeConverter<NamePattern> {
    @Override
    public NamePattern convert(String text) {
        try {
            return new NamePattern(text);
        } catch (IllegalArgumentException wrong) {
            throw new CommandLine.TypeConversionException(String.valueOf(wrong.getMessage()));
        }
    }
}
