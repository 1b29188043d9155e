package org.fulcrum.runtime.cli.text;

import java.io.IOException;
import java.util.List;

/**
 * The nodes, processes or jobs for which a verb is carried out.
 *
 * @param isList whether the command has the form of a list or a filter. Its JSON is then an array, also for one target
 */
public record Targets(List<String> names, boolean isList) {
    /** Removes repeated names. */
    public Targets {
        names = names.stream().distinct().toList();
    }

    /** The work of a verb for one target. */
    public interface Step {
        /** Returns the exit status for this target. */
        int run(String target) throws IOException;
    }
}
