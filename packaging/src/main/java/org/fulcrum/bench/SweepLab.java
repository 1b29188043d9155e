package org.fulcrum.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.lab.Checkout;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabSsh;
import org.fulcrum.lab.NodeRuntime;

/** Three new nodes with 0.6 processors each, on which the jobs of a sweep start from n1. Not thread-safe. */
final class SweepLab implements AutoCloseable {
    static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final double CPUS = 0.6;
    private static final Duration TIMEOUT = Duration.ofHours(1);
    private static final Pattern MOVE = Pattern.compile("(?:Engine|JobEvents): .* moved from .* frozen ([0-9.]+) ms");
    private static final Pattern SHELL_TIME = Pattern.compile("([0-9]+)m([0-9]+)[.,]([0-9]+)s");

    /** Pause before each sweep, in which the measured load of earlier work disappears. */
    private static final Duration PAUSE = Duration.ofSeconds(4);

    private final Lab lab = Lab.upWithCpuLimit("bench-sweep", NODES.size(), CPUS, "full");
    private final Path directory = Files.createDirectory(lab.stateDirectory().resolve("sweep"));
    private final LabSsh ssh = new LabSsh(lab, NODES);

    /**
     * Result of a sweep.
     *
     * @param seconds time from the first start to the last end
     * @param output standard output of all jobs, in a fixed order
     * @param frozenSeconds sum of the pauses of all moves
     */
    record Run(double seconds, String output, long moves, double frozenSeconds) {}

    SweepLab() throws IOException {
        Path script = Checkout.own().resolve("packaging/bench/sweep-job.sh");
        Files.copy(script, directory.resolve("job"), StandardCopyOption.COPY_ATTRIBUTES);
    }

    /** Returns the time of one job alone on a node, without Fulcrum. */
    double secondsAlone(String job) {
        return seconds("./job " + job);
    }

    /** Starts all jobs at once with {@code fulcrum run}. */
    Run withFulcrum(List<String> jobs, String options) throws IOException, InterruptedException {
        return run(jobs, """
                while read -r job; do n=$((n + 1)); fulcrum run %s -- ./job $job >out.$n </dev/null & all+=" $!"; done <jobs
                for pid in $all; do wait $pid; done""".formatted(options));
    }

    /** Runs the jobs with GNU parallel, two per node at a time. The jobs on n1 need no ssh. */
    Run withParallel(List<String> jobs) throws IOException, InterruptedException {
        return run(
                jobs,
                "PARALLEL_HOME=$PWD parallel --ssh '%s' -S 2/:,2/n2,2/n3 --colsep ' ' 'cd %s; ./job {1} {2} >out.{#} && times >time.{#}' <jobs"
                        .formatted(ssh.command(), directory));
    }

    /**
     * Returns the time that each job of the last {@link #withParallel} would take alone on a node. A run with Fulcrum
     * cannot show this, because a parent does not see the processor time that its child has used on another node.
     */
    List<Double> secondsAloneByProcessorTime() {
        return output("paste -s time.*")
                .lines()
                .map(line -> SHELL_TIME
                                .matcher(line)
                                .results()
                                .mapToDouble(time -> 60 * Double.parseDouble(time.group(1))
                                        + Double.parseDouble(time.group(2) + "." + time.group(3)))
                                .sum()
                        / CPUS)
                .toList();
    }

    private Run run(List<String> jobs, String script) throws IOException, InterruptedException {
        Files.write(directory.resolve("jobs"), jobs);
        Thread.sleep(PAUSE);
        DoubleSummaryStatistics before = pauseMillis();
        double seconds = seconds(script);
        DoubleSummaryStatistics after = pauseMillis();
        return new Run(
                seconds,
                output("tail -n +1 out.*; rm out.*"),
                after.getCount() - before.getCount(),
                (after.getSum() - before.getSum()) / 1e3);
    }

    /** Returns the pauses of all moves so far. Only the logs have them all, because a node lists its last 64 moves. */
    private DoubleSummaryStatistics pauseMillis() {
        return NODES.stream()
                .flatMap(node -> NodeRuntime.logLines(lab, node).stream())
                .map(MOVE::matcher)
                .filter(Matcher::find)
                .mapToDouble(move -> Double.parseDouble(move.group(1)))
                .summaryStatistics();
    }

    private double seconds(String script) {
        long start = System.nanoTime();
        String unusedOutput = output(script);
        return (System.nanoTime() - start) / 1e9;
    }

    private String output(String script) {
        return lab.exec("n1", TIMEOUT, "env", "-C", directory.toString(), "bash", "-ec", script)
                .requireSuccess();
    }

    @Override
    public void close() {
        lab.close();
    }
}
