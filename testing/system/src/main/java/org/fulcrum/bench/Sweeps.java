package org.fulcrum.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.bench.result.Samples;
import org.fulcrum.bench.use.Timeline;
import org.fulcrum.bench.use.TimelineChart;
import org.fulcrum.lab.Checkout;

/**
 * Compares Fulcrum with GNU parallel on twelve uneven jobs that start on one node. The result of GNU parallel depends
 * much on the order of the jobs. So each round shuffles kinds and lengths with its number as the seed, and has new
 * nodes. The speed of a machine drifts between two runs. So each baseline is scaled to the processor time that the jobs
 * have used with Fulcrum.
 */
final class Sweeps {
    private static final List<String> MIXED_KINDS =
            List.of("r", "r", "r", "numpy", "numpy", "numpy", "octave", "octave", "shell", "shell", "shell", "make");
    private static final JobSet MIXED =
            new JobSet("mixed", MIXED_KINDS, List.of(5, 5, 6, 7, 8, 9, 10, 12, 14, 18, 24, 30));

    /** No rule of the balance may be tuned on this set. */
    private static final JobSet OTHER = new JobSet(
            "other",
            List.of(
                    "compute", "compute", "compute", "awk", "awk", "json", "json", "json", "xz", "xz", "files",
                    "files"),
            List.of(3, 4, 4, 6, 8, 8, 11, 13, 15, 16, 20, 26));

    /** The kinds whose processes are too short for a move. */
    private static final Set<String> SCRIPTS = Set.of("shell", "make", "files");

    private static final int CALIBRATION_ROUNDS = 40;
    private static final String PARALLEL = "GNU parallel";

    private final Map<String, JobTime> times = new HashMap<>();
    private final Map<Row, List<Pair>> results = new LinkedHashMap<>();

    /** {@code seconds} are the times of the jobs when each is alone on a node. */
    private record JobSet(String name, List<String> kinds, List<Integer> seconds) {}

    private record JobTime(double startSeconds, double roundSeconds) {}

    /** One way to run a sweep with Fulcrum. */
    private enum Way {
        BEST_HOME("--home best", "--home best", "best"),
        ALL_JOBS("jobMoves=all", "", "all"),
        SCRIPTS_AT_HOME("default policy", "", "best");

        private final String label;
        private final String options;
        private final String jobMoves;

        Way(String label, String options, String jobMoves) {
            this.label = label;
            this.options = options;
            this.jobMoves = jobMoves;
        }
    }

    private record Row(JobSet jobs, Way way) {}

    private record Pair(SweepLab.Run fulcrum, SweepLab.Run parallel, double baselineSeconds) {}

    private Sweeps() {}

    static List<Measurement> measure(Effort effort) throws IOException, InterruptedException {
        Sweeps sweeps = new Sweeps();
        for (JobSet jobs : List.of(MIXED, OTHER)) {
            for (int round = 1; round <= effort.sweepRounds(); round++) {
                sweeps.compare(jobs, round);
            }
        }
        return sweeps.measurements();
    }

    /**
     * Returns the shortest possible time, in units of the time that one node needs for all jobs. No job can use several
     * nodes at once.
     */
    static double bestShare(List<Double> ofScripts, List<Double> ofOthers, int nodes) {
        double scripts = ofScripts.stream().mapToDouble(Double::doubleValue).sum();
        DoubleSummaryStatistics others =
                ofOthers.stream().mapToDouble(Double::doubleValue).summaryStatistics();
        return Math.max(1.0 / nodes, Math.max(scripts, others.getMax()) / (scripts + others.getSum()));
    }

    /** Returns the arguments of {@code sweep-job.sh} for each job. */
    private List<String> arguments(SweepLab lab, JobSet set, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<String> order = new ArrayList<>(set.kinds);
        List<Integer> lengths = new ArrayList<>(set.seconds);
        Collections.shuffle(order, random);
        Collections.shuffle(lengths, random);
        List<String> jobs = new ArrayList<>();
        for (int i = 0; i < order.size(); i++) {
            JobTime time = times.computeIfAbsent(order.get(i), kind -> calibrate(lab, kind));
            jobs.add(order.get(i) + " "
                    + Math.max(2, Math.round((lengths.get(i) - time.startSeconds()) / time.roundSeconds())));
        }
        System.err.println("bench: jobs " + jobs + " of " + lengths + " s");
        return jobs;
    }

    private static JobTime calibrate(SweepLab lab, String kind) {
        double start =
                Math.min(lab.secondsAlone(kind + " 2"), lab.secondsAlone(kind + " 2")); // the first run reads the disk
        return new JobTime(
                start, (lab.secondsAlone(kind + " " + (2 + CALIBRATION_ROUNDS)) - start) / CALIBRATION_ROUNDS);
    }

    private void compare(JobSet set, int round) throws IOException, InterruptedException {
        SequencedMap<String, Timeline> timelines = new LinkedHashMap<>();
        try (SweepLab lab = new SweepLab()) {
            List<String> jobs = arguments(lab, set, round);
            SweepLab.Baseline withParallel = lab.withParallel(jobs);
            SweepLab.Run parallel = withParallel.run();
            timelines.put(PARALLEL, parallel.timeline());
            double bestShare = shareWithScriptsAtHome(jobs, withParallel.secondsByJob());
            for (Way way : Way.values()) {
                SweepLab.Run run = lab.withFulcrum(jobs, way.options, way.jobMoves);
                if (!run.output().equals(parallel.output())) {
                    throw new AssertionError(
                            way.label + ": the jobs printed\n" + run.output() + "instead of\n" + parallel.output());
                }
                double baseline = run.jobSeconds()
                        * (way == Way.SCRIPTS_AT_HOME
                                ? bestShare / SweepLab.CPUS
                                : parallel.timeline().seconds() / parallel.jobSeconds());
                System.err.printf(
                        "bench: %s: %.1f s, baseline %.1f s%n",
                        way.label, run.timeline().seconds(), baseline);
                timelines.put(way.label, run.timeline());
                results.computeIfAbsent(new Row(set, way), _ -> new ArrayList<>())
                        .add(new Pair(run, parallel, baseline));
            }
        }
        Path picture = Files.createDirectories(Checkout.own().resolve("target/timelines"))
                .resolve(set.name + "-" + round + ".svg");
        Files.writeString(picture, TimelineChart.of(timelines));
        System.err.println("bench: the timelines are in " + picture);
    }

    private static double shareWithScriptsAtHome(List<String> jobs, List<Double> seconds) {
        Map<Boolean, List<Double>> byScript = IntStream.range(0, jobs.size())
                .boxed()
                .collect(Collectors.partitioningBy(
                        i -> SCRIPTS.contains(jobs.get(i).split(" ", 2)[0]),
                        Collectors.mapping(seconds::get, Collectors.toList())));
        return bestShare(
                byScript.getOrDefault(true, List.of()), byScript.getOrDefault(false, List.of()), SweepLab.NODES.size());
    }

    private List<Measurement> measurements() {
        List<Measurement> all = new ArrayList<>();
        results.forEach((row, pairs) -> {
            String name = row.jobs.name + " jobs, " + row.way.label;
            all.add(Measurement.withBaseline(
                    name,
                    "s",
                    Measurement.values(pairs, pair -> pair.fulcrum.timeline().seconds()),
                    row.way == Way.SCRIPTS_AT_HOME ? "best possible with the scripts at home" : PARALLEL,
                    Measurement.values(pairs, Pair::baselineSeconds)));
            all.add(Measurement.withBaseline(
                    name + ": use",
                    "%",
                    Measurement.values(pairs, pair -> pair.fulcrum.use()),
                    PARALLEL,
                    Measurement.values(pairs, pair -> pair.parallel.use())));
            all.add(loss(name + ": idle", "%", pairs, Timeline::idlePercent));
            all.add(loss(
                    name + ": runtimes",
                    "%",
                    pairs,
                    run -> run.percentOf(run.used().runtime())));
            all.add(loss(
                    name + ": forwarded calls",
                    "%",
                    pairs,
                    run -> run.percentOf(run.used().calls())));
            all.add(loss(name + ": pauses", "s", pairs, Timeline::pausedSeconds));
        });
        return all;
    }

    private static Measurement loss(String name, String unit, List<Pair> pairs, ToDoubleFunction<Timeline> figure) {
        return Measurement.withoutBaseline(
                name,
                unit,
                new Samples(Measurement.values(pairs, pair -> figure.applyAsDouble(pair.fulcrum.timeline()))));
    }
}
