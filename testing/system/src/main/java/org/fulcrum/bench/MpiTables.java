package org.fulcrum.bench;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.fulcrum.bench.chart.Goal;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.MpiJob;
import org.fulcrum.lab.MpiPrograms;

/**
 * Tables 1 and 2 of the paper, with real programs. Each of four ranks starts on its own node. A time covers the whole
 * command, and each run must have the results of the first one, which has no moves.
 */
final class MpiTables {
    private static final long POLL_INTERVAL_MILLIS = 20;
    private static final int RANKS = 4;
    private static final int TRIPS = 10;
    private static final int STREAM_PORT = 6400;
    private static final long STREAM_BYTES = 256L << 20;

    /** Action on a running job, for example moves of its ranks. */
    private interface JobAction {
        void apply(MpiJob job) throws IOException;
    }

    private final Lab lab;
    private final MpiApplication program;
    private List<String> firstResults = List.of();

    private MpiTables(Lab lab, MpiApplication program) {
        this.lab = lab;
        this.program = program;
    }

    private static void prepare(Lab lab) throws IOException, InterruptedException {
        MpiPrograms.compile(MpiApplication.directory(lab));
        MpiApplication.prepareWater(lab);
        RuntimeUsage.awaitWarmUp(lab);
    }

    /** Table 1: directly after the start, 0 to 4 ranks are moved to other nodes. */
    static List<Measurement> away(Effort effort) throws IOException, InterruptedException {
        List<Measurement> rows = new ArrayList<>();
        try (Lab lab = Lab.up("bench-mpi", 2 * RANKS)) {
            prepare(lab);
            for (MpiApplication program : List.of(MpiApplication.lammps(50, 80), MpiApplication.gromacs(600))) {
                rows.addAll(new MpiTables(lab, program).away(effort.mpiRounds()));
            }
        }
        return rows;
    }

    private List<Measurement> away(int rounds) throws IOException, InterruptedException {
        double[][] seconds = new double[RANKS + 1][rounds];
        for (int round = 0; round < rounds; round++) {
            for (int turn = 0; turn <= RANKS; turn++) {
                int count = (turn + 2 * round) % (RANKS + 1); // another order in each round, because machines drift
                seconds[count][round] = run(job -> {
                    List<JsonObject> ranks = job.ranks();
                    for (int i = 0; i < count; i++) {
                        JsonObject unusedCost = move(job, ranks.get(i), "n" + (RANKS + 1 + i));
                    }
                });
            }
        }
        return IntStream.rangeClosed(1, RANKS)
                .mapToObj(moved -> Measurement.withBaseline(
                        program.name() + ", " + moved + " of " + RANKS + " ranks moved",
                        "s",
                        seconds[moved],
                        "none moved",
                        seconds[0],
                        Goal.none()))
                .toList();
    }

    /** Table 2: one rank is moved to another node and back, ten times. */
    static List<Measurement> trips(NodeBenches nodes) throws IOException, InterruptedException {
        List<Measurement> rows = new ArrayList<>();
        try (Lab lab = Lab.up("bench-mpi", RANKS + 1)) {
            prepare(lab);
            for (MpiApplication program : List.of(MpiApplication.lammps(50, 200), MpiApplication.gromacs(1400))) {
                double stream = nodes.streamBytesPerSecond(STREAM_PORT + rows.size(), STREAM_BYTES) / 1e6;
                rows.addAll(new MpiTables(lab, program).trips(nodes.effort().mpiRounds(), stream));
            }
        }
        return rows;
    }

    private List<Measurement> trips(int rounds, double streamSpeed) throws IOException, InterruptedException {
        double[] unmovedSeconds = new double[rounds];
        double[] movedSeconds = new double[rounds];
        List<JsonObject> costs = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            unmovedSeconds[round] = run(_ -> {});
            movedSeconds[round] = run(job -> {
                JsonObject rank = job.ranks().getFirst();
                for (int i = 0; i < TRIPS; i++) {
                    costs.add(move(job, rank, "n" + (RANKS + 1)));
                    costs.add(move(job, rank, "home"));
                }
            });
        }
        double[] millis = values(costs, "totalMillis");
        double[] megabytes =
                Arrays.stream(values(costs, "bytes")).map(bytes -> bytes / 1e6).toArray();
        double[] speeds = IntStream.range(0, millis.length)
                .mapToDouble(i -> megabytes[i] / millis[i] * 1e3)
                .toArray();
        double[] streams = Arrays.stream(speeds).map(_ -> streamSpeed).toArray();
        String name = program.name() + ", ";
        return List.of(
                Measurement.withBaseline(
                        name + 2 * TRIPS + " moves of one rank",
                        "s",
                        movedSeconds,
                        "not moved",
                        unmovedSeconds,
                        Goal.none()),
                Measurement.withBaseline(
                        name + "pause of a move",
                        "ms",
                        values(costs, "frozenMillis"),
                        "the whole move",
                        millis,
                        Goal.none()),
                Measurement.withoutBaseline(name + "sent by a move", "MB", new Samples(megabytes), Goal.none()),
                Measurement.withBaseline(
                        name + "speed of a move", "MB/s", speeds, "one TCP stream", streams, Goal.none()));
    }

    private static double[] values(List<JsonObject> costs, String field) {
        return costs.stream().mapToDouble(c -> c.get(field).getAsDouble()).toArray();
    }

    /** Returns the time of the program in seconds. */
    private double run(JobAction treatment) throws IOException, InterruptedException {
        long start = System.nanoTime();
        MpiJob job = program.start(lab, "n1,n2,n3,n4");
        job.awaitRanks(RANKS);
        treatment.apply(job);
        while (!job.hasEnded()) {
            Thread.sleep(POLL_INTERVAL_MILLIS);
        }
        double seconds = (System.nanoTime() - start) / 1e9;
        List<String> results = program.awaitResults(lab, job);
        firstResults = firstResults.isEmpty() ? results : firstResults;
        program.requireEqual(results, firstResults);
        return seconds;
    }

    /** Moves a rank and returns the cost of the move, in the format of {@code fulcrum migrate --json}. */
    private static JsonObject move(MpiJob job, JsonObject rank, String to) throws IOException {
        JsonObject result = job.move(rank, to).getAsJsonObject("result");
        if (result == null || !result.has("cost")) {
            throw new IOException("a rank did not move to " + to + ": " + result);
        }
        return result.getAsJsonObject("cost");
    }
}
