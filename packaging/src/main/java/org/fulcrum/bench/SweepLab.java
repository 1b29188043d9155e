package org.fulcrum.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Arrays;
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

    /** A sweep, and the time that each job's processor time would take on a node without other jobs. */
    record TimedRun(Run run, List<Double> secondsAlone) {}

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
        return run(jobs, startAll(options + " -- ./job $job"));
    }

    /** Like {@link #withFulcrum}, with a shell around each job that measures its processor time. */
    TimedRun withProcessorTimes(List<String> jobs, String options) throws IOException, InterruptedException {
        Run run = run(
                jobs, startAll(options + " -- bash -c \"TIMEFORMAT='%U %S'; { time ./job $job 2>&1; } 2>time.$n\""));
        return new TimedRun(
                run,
                output("cat time.*")
                        .lines()
                        .map(line -> Arrays.stream(line.split(" "))
                                        .mapToDouble(Double::parseDouble)
                                        .sum()
                                / CPUS)
                        .toList());
    }

    private static String startAll(String arguments) {
        return """
                while read -r job; do n=$((n + 1)); fulcrum run %s >out.$n </dev/null & all+=" $!"; done <jobs
                for pid in $all; do wait $pid; done""".formatted(arguments);
    }

    /** Runs the jobs with GNU parallel, two per node at a time. The jobs on n1 need no ssh. */
    Run withParallel(List<String> jobs) throws IOException, InterruptedException {
        return run(
                jobs,
                "PARALLEL_HOME=$PWD parallel --ssh '%s' -S 2/:,2/n2,2/n3 --colsep ' ' 'cd %s; ./job {1} {2} >out.{#}' <jobs"
                        .formatted(ssh.command(), directory));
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
