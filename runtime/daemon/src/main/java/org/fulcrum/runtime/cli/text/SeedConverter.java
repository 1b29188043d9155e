package org.fulcrum.runtime.cli.text;

import org.fulcrum.runtime.cluster.message.Seed;
import picocli.CommandLine;

/** Reads the address of a node from the command line. */
public final class SeedConverter implements CommandLine.ITypeConverter<Seed> {
    @Override
    public Seed convert(String word) {
        return Seed.parse(word, Seed.DEFAULT_PORT)
                .orElseThrow(() -> new CommandLine.TypeConversionException("must be HOST or HOST:PORT"));
    }
}
