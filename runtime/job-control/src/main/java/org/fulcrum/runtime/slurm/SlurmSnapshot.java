package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Asks the controller each question only once, so that the number of questions does not grow with the jobs of a node.
 * Thread-safe.
 */
public final class SlurmSnapshot implements SlurmLink {
    private final SlurmLink link = new SlurmCommands();
    private final String node;
    private final Map<List<String>, String> answers = new HashMap<>();
    private @Nullable List<SlurmJob> jobs;
    private @Nullable List<SlurmJob> pending;

    /** Asks nothing yet. */
    public SlurmSnapshot(String node) {
        this.node = node;
    }

    @Override
    public synchronized String run(List<String> words) throws IOException {
        String answer = answers.get(words);
        if (answer == null) {
            answer = link.run(words);
            answers.put(words, answer);
        }
        return answer;
    }

    /** Returns the pending jobs for {@code --states=PENDING}, and else those with an allocation on the node. */
    @Override
    public synchronized List<SlurmJob> jobs(String... options) throws IOException {
        if (List.of(options).equals(List.of("--states=PENDING"))) {
            pending = pending == null ? link.jobs(options) : pending;
            return pending;
        }
        if (jobs == null) {
            jobs = link.jobs("--nodelist=" + SlurmController.slurmName(node)).stream()
                    .filter(SlurmJob::isAllocated)
                    .toList();
        }
        return jobs;
    }
}
