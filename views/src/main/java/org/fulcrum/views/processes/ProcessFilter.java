package org.fulcrum.views.processes;

import java.util.function.Predicate;
import org.fulcrum.views.kit.data.ProgramEntry;
import org.fulcrum.views.kit.data.WordFilter;

/** Accepts a program if every word of the filter text occurs in its key, node, user, state or command. */
final class ProcessFilter implements Predicate<ProgramEntry> {
    private final WordFilter words;

    ProcessFilter(String text) {
        words = new WordFilter(text);
    }

    @Override
    public boolean test(ProgramEntry program) {
        return words.isEmpty()
                || words.matches(
                        program.key().toString(),
                        program.node(),
                        program.user(),
                        program.state(),
                        program.command(),
                        program.job().map(job -> job.id() + " " + job.name()).orElse(""));
    }
}
