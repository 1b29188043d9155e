package org.fulcrum.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.bench.use.NodeMeter;
import org.fulcrum.bench.use.Sampler;
import org.fulcrum.bench.use.Timeline;
import org.fulcrum.lab.Checkout;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabSsh;
import org.fulcrum.lab.NodeRuntime;

/** Three new nodes with 0.6 processors each, on which the jobs of a sweep start from n1. Not thread-safe. */
final class SweepLab implements AutoCloseable {
    static final List<String> NODES = List.of("n1", "n2", "n3");
    static final double CPUS = 0.6;

    private static final String NAME = "bench-sweep";
    private static final Duration TIMEOUT = Duration.ofHours(1);
    private static final Pattern MOVE =
            Pattern.compile("^(\\S+) .*(?:Engine|JobEvents): .* moved from (\\S+) to (\\S+): .* frozen ([0-9.]+) ms");
    private static final Pattern SHELL_TIME = Pattern.compile("([0-9]+)m([0-9]+)[.,]([0-9]+)s");

    /** Pause before each sweep, in which the measured load of earlier work disappears. */
    private static final Duration PAUSE = Duration.ofSeconds(4);

    private final Lab lab = Lab.upWithCpuLimit(NAME, NODES.size(), CPUS, "full");
    private final Path directory = Files.createDirectory(lab.stateDirectory().resolve("sweep"));
    private final LabSsh ssh = new LabSsh(lab, NODES);

    /**
     * Result of a sweep.
     *
     * @param output standard output of all jobs, in a fixed order
     * @param jobSeconds the processor time of the jobs themselves
     */
    record Run(Timeline timeline, String output, double jobSeconds) {
        /** Returns the jobs' part of the capacity, in percent. The speed of the machine does not change it. */
        double use() {
            return timeline.percentOf(jobSeconds);
        }
    }

    /** A sweep with GNU parallel, where the shell of each job also sees the processor time of this job. */
    record Baseline(Run run, List<Double> secondsByJob) {}

    SweepLab() throws IOException, InterruptedException {
        Path script = Checkout.own().resolve("testing/bench/sweep-job.sh");
        Files.copy(script, directory.resolve("job"), StandardCopyOption.COPY_ATTRIBUTES);
        RuntimeUsage.awaitWarmUp(lab);
    }

    /** Returns the time of one job alone on a node, without Fulcrum. */
    double secondsAlone(String job) {
        long start = System.nanoTime();
        String unusedOutput = output("./job " + job);
        return (System.nanoTime() - start) / 1e9;
    }

    /** Starts all jobs at once with {@code fulcrum run}. */
    Run withFulcrum(List<String> jobs, String options, String jobMoves) throws IOException, InterruptedException {
        lab.fulcrum("n1", "policy", "jobMoves=" + jobMoves).requireSuccess();
        Timeline timeline = run(jobs, """
    while read -r job; do n=$((n + 1)); fulcrum run %s -- ./job $job >out.$n </dev/null & all+=" $!"; done <jobs
    for pid in $all; do wait $pid; done""".formatted(options));
        return new Run(timeline, takeOutput(), timeline.used().jobs());
    }

    /** Runs the jobs with GNU parallel, two per node at a time. The jobs on n1 need no ssh. */
    Baseline withParallel(List<String> jobs) throws IOException, InterruptedException {
        Timeline timeline = run(
                jobs,
                "PARALLEL_HOME=$PWD parallel --ssh '%s' -S 2/:,2/n2,2/n3 --colsep ' ' 'cd %s; ./job {1} {2} >out.{#} && times >time.{#}' <jobs"
                        .formatted(ssh.command(), directory));
        List<Double> seconds = processorSeconds(jobs.size());
        return new Baseline(
                new Run(
                        timeline,
                        takeOutput(),
                        seconds.stream().mapToDouble(Double::doubleValue).sum()),
                seconds);
    }

    private List<Double> processorSeconds(int count) {
        return output("paste -s $(seq -f time.%.0f " + count + ")")
                .lines()
                .map(line -> SHELL_TIME
                        .matcher(line)
                        .results()
                        .mapToDouble(time -> 60 * Double.parseDouble(time.group(1))
                                + Double.parseDouble(time.group(2) + "." + time.group(3)))
                        .sum())
                .toList();
    }

    private Timeline run(List<String> jobs, String script) throws IOException, InterruptedException {
        Files.write(directory.resolve("jobs"), jobs);
        Thread.sleep(PAUSE);
        List<NodeMeter> meters = new ArrayList<>();
        for (String node : NODES) {
            meters.add(new NodeMeter(NAME, node, new RuntimeUsage(lab, node).pid()));
        }
        Instant start = Instant.now();
        try (Sampler sampler = new Sampler(meters)) {
            String unusedOutput = output(script);
            return new Timeline(NODES, CPUS, sampler.finish(), pausesSince(start));
        }
    }

    private String takeOutput() {
        return output("tail -n +1 out.*; rm out.*");
    }

    /** Only the logs have all moves, because a node lists its last 64. */
    private List<Timeline.Pause> pausesSince(Instant start) {
        return NODES.stream()
                .flatMap(node -> NodeRuntime.logLines(lab, node).stream())
                .map(MOVE::matcher)
                .filter(Matcher::find)
                .map(move -> new Timeline.Pause(
                        move.group(2),
                        move.group(3),
                        Duration.between(start, Instant.parse(move.group(1))).toMillis() / 1e3,
                        Double.parseDouble(move.group(4)) / 1e3))
                .filter(pause -> pause.endSecond() > 0)
                .toList();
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
