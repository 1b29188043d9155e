package org.fulcrum.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.ToDoubleFunction;
import org.fulcrum.bench.Measurement.Goal;

/**
 * Compares Fulcrum with GNU parallel on twelve uneven jobs that start on one node. The result of GNU parallel depends
 * much on the order of the jobs. So each round shuffles kinds and lengths with its number as the seed. Each round has
 * new nodes, and Fulcrum runs first.
 */
final class Sweeps {
    private static final List<String> MIXED =
            List.of("r", "r", "r", "numpy", "numpy", "numpy", "octave", "octave", "shell", "shell", "shell", "make");
    private static final List<String> COMPUTING = Collections.nCopies(MIXED.size(), "compute");

    /** Times of the jobs when each is alone on a node. */
    private static final List<Integer> SHORT_SECONDS = List.of(5, 5, 6, 7, 8, 9, 10, 12, 14, 18, 24, 30);

    private static final List<Integer> LONG_SECONDS = List.of(60, 60, 60, 65, 70, 80, 90, 100, 120, 150, 200, 300);

    private static final int CALIBRATION_ROUNDS = 40;
    private static final String BEST_HOME = "--home best";

    private final Map<String, JobTime> times = new HashMap<>();
    private final Map<Row, List<Pair>> results = new LinkedHashMap<>();

    private record JobTime(double startSeconds, double roundSeconds) {}

    /** One way to run a sweep with Fulcrum, and its max time as a multiple of GNU parallel's. */
    private record Row(String name, String options, double maxRatio) {}

    private record Pair(SweepLab.Run fulcrum, SweepLab.Run parallel) {}

    private Sweeps() {}

    static List<Measurement> shortJobs(Effort effort) throws IOException, InterruptedException {
        Sweeps sweeps = new Sweeps();
        for (int round = 1; round <= effort.sweepRounds(); round++) {
            try (SweepLab lab = new SweepLab()) {
                sweeps.compare(
                        lab,
                        sweeps.jobs(lab, MIXED, SHORT_SECONDS, round),
                        new Row("mixed jobs of 5 to 30 s", "", 1.15),
                        new Row("the same with --home best", BEST_HOME, 1));
                sweeps.compare(
                        lab,
                        sweeps.jobs(lab, COMPUTING, SHORT_SECONDS, round),
                        new Row("computing jobs of 5 to 30 s", "", 1));
            }
        }
        return sweeps.measurements();
    }

    static List<Measurement> longJobs() throws IOException, InterruptedException {
        Sweeps sweeps = new Sweeps();
        try (SweepLab lab = new SweepLab()) {
            sweeps.compare(
                    lab, sweeps.jobs(lab, MIXED, LONG_SECONDS, 1), new Row("mixed jobs of 1 to 5 min", "", 0.95));
        }
        return sweeps.measurements();
    }

    /** Compares long jobs with {@code --home best} with a calculation from their processor times without Fulcrum. */
    static List<Measurement> longJobsAtBestHomes() throws IOException, InterruptedException {
        try (SweepLab lab = new SweepLab()) {
            List<String> jobs = new Sweeps().jobs(lab, MIXED, LONG_SECONDS, 1);
            SweepLab.Run parallel = lab.withParallel(jobs);
            List<Double> secondsAlone = lab.secondsAloneByProcessorTime();
            System.err.printf(
                    "bench: GNU parallel %.1f s; the jobs would take %s s alone%n", parallel.seconds(), secondsAlone);
            SweepLab.Run run = lab.withFulcrum(jobs, BEST_HOME);
            requireSameOutput(BEST_HOME, run, parallel);
            return List.of(
                    Measurement.withBaseline(
                            "mixed jobs of 1 to 5 min with --home best",
                            "s",
                            new double[] {run.seconds()},
                            "calculated with free moves",
                            new double[] {secondsWithFreeMoves(secondsAlone, SweepLab.NODES.size())},
                            Goal.atMost(1.05)),
                    Measurement.withoutBaseline("moves", "moves", new Samples((double) run.moves()), Goal.none()),
                    Measurement.withoutBaseline("frozen", "s", new Samples(run.frozenSeconds()), Goal.none()));
        }
    }

    /** Returns the time of jobs that share all nodes equally at each moment. No job gets more than one node. */
    static double secondsWithFreeMoves(List<Double> secondsAlone, int nodes) {
        double seconds = 0;
        double done = 0;
        int running = secondsAlone.size();
        for (double length : secondsAlone.stream().sorted().toList()) {
            seconds += (length - done) * Math.max(1, (double) running-- / nodes);
            done = length;
        }
        return seconds;
    }

    /** Returns the arguments of {@code sweep-job.sh} for each job. */
    private List<String> jobs(SweepLab lab, List<String> kinds, List<Integer> seconds, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<String> order = new ArrayList<>(kinds);
        List<Integer> lengths = new ArrayList<>(seconds);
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

    private void compare(SweepLab lab, List<String> jobs, Row... rows) throws IOException, InterruptedException {
        Map<Row, SweepLab.Run> runs = new LinkedHashMap<>();
        for (Row row : rows) {
            runs.put(row, lab.withFulcrum(jobs, row.options()));
        }
        SweepLab.Run parallel = lab.withParallel(jobs);
        runs.forEach((row, run) -> {
            requireSameOutput(row.name(), run, parallel);
            System.err.printf(
                    "bench: %s: %.1f s with %d moves, GNU parallel %.1f s%n",
                    row.name(), run.seconds(), run.moves(), parallel.seconds());
            results.computeIfAbsent(row, first -> new ArrayList<>()).add(new Pair(run, parallel));
        });
    }

    private static void requireSameOutput(String name, SweepLab.Run run, SweepLab.Run parallel) {
        if (!run.output().equals(parallel.output())) {
            throw new AssertionError(name + ": the jobs printed\n" + run.output() + "instead of\n" + parallel.output());
        }
    }

    private List<Measurement> measurements() {
        List<Measurement> all = new ArrayList<>();
        results.forEach((row, pairs) -> {
            all.add(Measurement.withBaseline(
                    row.name(),
                    "s",
                    values(pairs, p -> p.fulcrum().seconds()),
                    "GNU parallel",
                    values(pairs, p -> p.parallel().seconds()),
                    Goal.atMost(row.maxRatio())));
            all.add(Measurement.withoutBaseline(
                    row.name() + ", moves",
                    "moves",
                    new Samples(values(pairs, p -> (double) p.fulcrum().moves())),
                    Goal.none()));
            all.add(Measurement.withoutBaseline(
                    row.name() + ", frozen",
                    "s",
                    new Samples(values(pairs, p -> p.fulcrum().frozenSeconds())),
                    Goal.none()));
        });
        return all;
    }

    private static double[] values(List<Pair> pairs, ToDoubleFunction<Pair> figure) {
        return pairs.stream().mapToDouble(figure).toArray();
    }
}
