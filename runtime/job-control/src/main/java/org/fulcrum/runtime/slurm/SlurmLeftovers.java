package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** Asks the controller for what Fulcrum has left in Slurm. */
public record SlurmLeftovers(SlurmController slurm) {
    /** Returns the nodes that Fulcrum has drained. */
    public List<String> drainedNodes() throws IOException {
        return slurm.nodes().stream()
                .filter(SlurmNode::isDrainedByFulcrum)
                .map(SlurmNode::name)
                .toList();
    }

    /** Returns the names of Fulcrum's reservations. */
    public List<String> reservations() throws IOException {
        return slurm.run("scontrol", "--oneliner", "show", "reservation")
                .lines()
                .map(line -> SlurmNode.fieldsOf(line).getOrDefault("ReservationName", ""))
                .filter(name -> name.startsWith("fulcrum-"))
                .toList();
    }

    /** Returns the placeholder jobs, which keep room for other jobs. */
    public List<String> placeholders() throws IOException {
        return named("fulcrum-(room|turn)-\\S+", "--format=%i %j");
    }

    /** Returns the jobs that have a job network. native-btl/slurm/holder.c names their step. */
    public List<String> jobsWithNetwork() throws IOException {
        return named("fulcrum-parts", "--steps", "--format=%i %j").stream()
                .map(step -> step.replaceFirst("\\..*", ""))
                .distinct()
                .toList();
    }

    private List<String> named(String namePattern, String... options) throws IOException {
        return slurm.run(Stream.concat(Stream.of("squeue", "--all", "--noheader"), Stream.of(options))
                        .toArray(String[]::new))
                .lines()
                .filter(line -> line.matches("\\d\\S* " + namePattern))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .toList();
    }

    /**
     * Returns whether the first line of a job's script names the proxy as its interpreter. Such a job fails without the
     * package.
     */
    public boolean needsProxy(SlurmJob job) throws IOException {
        return scriptOf(job).lines().limit(1).anyMatch(line -> line.matches("#!\\S*/fulcrum-slurm .*"));
    }

    /** Returns whether the plugin has changed the script of a job. */
    public boolean hasProxy(SlurmJob job) throws IOException {
        return scriptOf(job).contains("/fulcrum-slurm");
    }

    private String scriptOf(SlurmJob job) throws IOException {
        return slurm.run("scontrol", "write", "batch_script", job.id(), "-");
    }
}
