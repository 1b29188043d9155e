package org.fulcrum.runtime.slurm;

import java.util.List;
import java.util.function.Function;

/** A Slurm that has no jobs, and answers each command with a given output. */
record CommandAnswers(Function<List<String>, String> output) implements SlurmLink {
    @Override
    public String run(List<String> words) {
        return output.apply(words);
    }

    @Override
    public List<SlurmJob> jobs(String... options) {
        return List.of();
    }
}
