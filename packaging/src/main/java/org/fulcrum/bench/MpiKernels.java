package org.fulcrum.bench;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.bench.Measurement.Goal;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.MpiJob;
import org.fulcrum.lab.MpiPrograms;

/**
 * Paper §4.2 and §4.3: measures how long computing kernels take when some of their ranks are away from home. Also
 * measures the cost of moving one rank.
 */
final class MpiKernels {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final long POLL_INTERVAL_MILLIS = 20;
    private static final int RANKS = 4;
    private static final int TRIPS = 10;
    private static final String TARGET = "n5";
    private static final Pattern SECONDS = Pattern.compile(" seconds=([0-9.]+) verified=yes ");
    private static final int STREAM_PORT = 6400;
    private static final long STREAM_BYTES = 256L << 20;

    /** A kernel, with a problem size that takes about 20 s on an idle machine with two processors. */
    private record Kernel(String name, String size, String repeat) {}

    private static final List<Kernel> KERNELS =
            List.of(new Kernel("ep", "S", "40"), new Kernel("cg", "W", "1"), new Kernel("mg", "W", "1"));

    /** Action on a running job, for example moves of its ranks. */
    private interface JobAction {
        void apply(MpiJob job) throws IOException, InterruptedException;
    }

    private final Lab lab;

    private MpiKernels(Lab lab) {
        this.lab = lab;
    }

    /**
     * Table 1 of the paper: each of the four ranks starts on its own node. Directly after the start, 0 to 4 of them are
     * moved to other nodes.
     */
    static List<Measurement> away(Effort effort) throws IOException, InterruptedException {
        List<Measurement> rows = new ArrayList<>();
        try (Lab lab = Lab.up("bench-mpi", 2 * RANKS)) {
            MpiPrograms.compile(lab.stateDirectory().resolve("mpi"));
            for (Kernel kernel : KERNELS) {
                rows.addAll(new MpiKernels(lab).away(kernel, effort.mpiRounds()));
            }
        }
        return rows;
    }

    private List<Measurement> away(Kernel kernel, int rounds) throws IOException, InterruptedException {
        double[][] seconds = new double[RANKS + 1][rounds];
        for (int round = 0; round < rounds; round++) {
            for (int moved = 0; moved <= RANKS; moved++) {
                int count = moved;
                seconds[moved][round] = run(kernel, job -> {
                    List<JsonObject> ranks = job.ranks();
                    for (int i = 0; i < count; i++) {
                        JsonObject unusedCost = move(job, ranks.get(i), "n" + (RANKS + 1 + i));
                    }
                });
            }
        }
        List<Measurement> rows = new ArrayList<>();
        for (int moved = 1; moved <= RANKS; moved++) {
            String name = kernel.name() + ", " + moved + " of " + RANKS + " ranks moved";
            rows.add(Measurement.withBaseline(name, "s", seconds[moved], "none moved", seconds[0], Goal.none()));
        }
        return rows;
    }

    /** Table 2 of the paper: one rank is moved to another node and back, ten times. */
    static List<Measurement> trips(NodeBenches nodes) throws IOException, InterruptedException {
        List<Measurement> rows = new ArrayList<>();
        try (Lab lab = Lab.up("bench-mpi", RANKS + 1)) {
            MpiPrograms.compile(lab.stateDirectory().resolve("mpi"));
            for (int i = 0; i < KERNELS.size(); i++) {
                double stream = nodes.streamBytesPerSecond(STREAM_PORT + i, STREAM_BYTES) / 1e6;
                rows.addAll(new MpiKernels(lab).trips(KERNELS.get(i), stream));
            }
        }
        return rows;
    }

    private List<Measurement> trips(Kernel kernel, double stream) throws IOException, InterruptedException {
        double unmovedSeconds = run(kernel, job -> {});
        List<JsonObject> costs = new ArrayList<>();
        double movedSeconds = run(kernel, job -> {
            JsonObject rank = job.ranks().getFirst();
            for (int i = 0; i < TRIPS; i++) {
                costs.add(move(job, rank, TARGET));
                costs.add(move(job, rank, "home"));
            }
        });
        double[] millis = values(costs, "totalMillis");
        double[] speeds = new double[millis.length];
        double[] streams = new double[millis.length];
        for (int i = 0; i < speeds.length; i++) {
            speeds[i] = costs.get(i).get("bytes").getAsDouble() / 1e3 / millis[i];
            streams[i] = stream;
        }
        double[] megabytes = values(costs, "bytes");
        for (int i = 0; i < megabytes.length; i++) {
            megabytes[i] /= 1e6;
        }
        String name = kernel.name() + ", one rank";
        return List.of(
                Measurement.withBaseline(
                        name + " moved " + TRIPS + " times there and back",
                        "s",
                        new double[] {movedSeconds},
                        "not moved",
                        new double[] {unmovedSeconds},
                        Goal.none()),
                Measurement.withBaseline(
                        name + ", standing still in a move",
                        "ms",
                        values(costs, "frozenMillis"),
                        "the whole move",
                        millis,
                        Goal.none()),
                Measurement.withoutBaseline(name + ", sent by a move", "MB", new Samples(megabytes), Goal.none()),
                Measurement.withBaseline(
                        name + ", speed of a move", "MB/s", speeds, "one TCP stream", streams, Goal.none()));
    }

    private static double[] values(List<JsonObject> costs, String field) {
        return costs.stream().mapToDouble(c -> c.get(field).getAsDouble()).toArray();
    }

    /**
     * Runs a kernel and returns the duration in seconds that the kernel itself reports. Fails if the kernel's result is
     * wrong.
     */
    private double run(Kernel kernel, JobAction treatment) throws IOException, InterruptedException {
        String program =
                lab.stateDirectory().resolve("mpi").resolve(kernel.name()).toString();
        List<String> words = List.of(
                "--host",
                "n1,n2,n3,n4",
                "-n",
                String.valueOf(RANKS),
                program,
                "--size",
                kernel.size(),
                "--repeat",
                kernel.repeat());
        MpiJob job = new MpiJob(lab, TIMEOUT, program, words);
        while (job.ranks().size() < RANKS && !job.hasEnded()) {
            Thread.sleep(POLL_INTERVAL_MILLIS);
        }
        treatment.apply(job);
        String output = job.end().requireSuccess();
        Matcher matcher = SECONDS.matcher(output);
        if (!matcher.find()) {
            throw new IOException(kernel.name() + " did not report a verified result: " + output);
        }
        return Double.parseDouble(matcher.group(1));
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
