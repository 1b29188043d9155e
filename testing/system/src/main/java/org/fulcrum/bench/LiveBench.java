package org.fulcrum.bench;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.bench.result.Samples;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.Programs;

/** Measures moves whose memory is copied while the program runs. The program itself measures its pause. */
final class LiveBench {
    private static final String HOME = NodeBenches.HOME;
    private static final String TARGET = NodeBenches.TARGET;
    private static final int MEBIBYTES = 1024;
    private static final int LARGE_MEBIBYTES = 8 * MEBIBYTES;
    private static final int MEGABYTES_PER_SECOND = 100;
    private static final long FREEING_TIMEOUT_NANOS = 30_000_000_000L;
    private static final String STREAM = "one TCP stream";

    private final NodeBenches nodes;
    private final Lab lab;
    private final int samples;
    private final List<Measurement> rows = new ArrayList<>();
    private final List<Double> estimateRatios = new ArrayList<>();
    private int port = 6600;

    /** The figures of one move, in milliseconds. */
    private record Trip(double pause, double total, double speedRatio) {}

    private LiveBench(NodeBenches nodes) {
        this.nodes = nodes;
        lab = nodes.lab();
        samples = isCompared() ? 1 : nodes.effort().bigMoves();
    }

    /** A comparison repeats its rounds, and has the other build as its baseline. So one round can be short. */
    private boolean isCompared() {
        return nodes.effort().equals(Effort.COMPARISON);
    }

    static List<Measurement> measure(NodeBenches nodes) throws IOException, InterruptedException {
        RuntimeUsage.awaitWarmUp(nodes.lab());
        Programs.compile(LabNode.of(nodes.lab(), HOME), "writer");
        LiveBench bench = new LiveBench(nodes);
        bench.comparedWithStream();
        if (bench.isCompared()) {
            bench.smallPrograms();
            return bench.rows;
        }
        bench.largeMemory("", "");
        bench.largeMemory(", huge pages", " huge");
        bench.speed();
        bench.estimates();
        return bench.rows;
    }

    private Probe writer(String arguments) throws IOException {
        Probe writer = Probe.ofCommand(lab, HOME, "fulcrum-run -- " + Programs.path("writer") + " " + arguments);
        writer.line();
        return writer;
    }

    /** Returns the longest pause and the speed of a writer since the previous call. */
    private static double[] figures(Probe writer) throws IOException {
        writer.startBatch();
        return Stream.of(writer.line().split(" ", -1))
                .mapToDouble(Double::parseDouble)
                .toArray();
    }

    /** Moves a writer. {@code program} names it on the command line. */
    private Trip move(Probe writer, String target, String... program) throws IOException {
        // The source of the previous move may still be freeing its memory.
        long deadline = System.nanoTime() + FREEING_TIMEOUT_NANOS;
        Lab.CommandResult verdict;
        do {
            verdict = lab.fulcrum(HOME, words("explain", program, target));
        } while (verdict.status() != 0 && System.nanoTime() - deadline < 0);
        double estimate = lab.json(HOME, words("explain", program, target))
                .getAsJsonObject()
                .get("estimatedPauseMillis")
                .getAsDouble();
        double usualSpeed = figures(writer)[1];
        double total = cost(lab.json(HOME, words("migrate", program, target)).getAsJsonObject(), "totalMillis");
        double[] figures = figures(writer);
        estimateRatios.add(estimate / figures[0]);
        return new Trip(figures[0], total, figures[1] / usualSpeed);
    }

    private static String[] words(String verb, String[] program, String target) {
        return Stream.of(Stream.of(verb), Stream.of(program), Stream.of(target))
                .flatMap(part -> part)
                .toArray(String[]::new);
    }

    private static double cost(JsonObject answer, String key) {
        return answer.getAsJsonObject("result").getAsJsonObject("cost").get(key).getAsDouble();
    }

    private Trip move(Probe writer, int number) throws IOException {
        return move(writer, number % 2 == 0 ? TARGET : HOME, Integer.toString(writer.pid()));
    }

    private double streamMillis() throws IOException {
        long bytes = (long) MEBIBYTES << 20;
        return bytes * 1e3 / nodes.streamBytesPerSecond(port++, bytes);
    }

    private void comparedWithStream() throws IOException, InterruptedException {
        double[] stream = new double[samples];
        List<Trip> changing = new ArrayList<>();
        List<Trip> resting = new ArrayList<>();
        List<Trip> jobs = new ArrayList<>();
        for (int i = 0; i < samples; i++) {
            stream[i] = streamMillis();
            try (Probe writer = writer(MEBIBYTES + " " + MEGABYTES_PER_SECOND)) {
                changing.addAll(List.of(move(writer, 0), move(writer, 1)));
            }
            nodes.passTurn();
            try (Probe writer = writer(MEBIBYTES + " 0")) {
                resting.addAll(List.of(move(writer, 0), move(writer, 1)));
            }
            nodes.passTurn();
            jobs.add(moveJob(""));
            nodes.passTurn();
        }
        double[] twice =
                IntStream.range(0, 2 * samples).mapToDouble(i -> stream[i / 2]).toArray();
        add("pause, 1 GiB that changes at 100 MB/s", changing, Trip::pause, STREAM, twice);
        add("pause, 1 GiB at rest", resting, Trip::pause, STREAM, twice);
        add("pause, job of 4 processes with 1 GiB, changing", jobs, Trip::pause, STREAM, stream);
        add("the same in shared memory", List.of(moveJob(" shared")), Trip::pause, STREAM, stream);
        add("total time, 1 GiB changing", changing, Trip::total, STREAM, twice);
    }

    private Trip moveJob(String option) throws IOException {
        try (Probe writer = writer(MEBIBYTES + " " + MEGABYTES_PER_SECOND + " processes=4" + option)) {
            Trip trip = move(writer, TARGET, "--job", Integer.toString(writer.pid()));
            lab.fulcrum(HOME, "kill", "-9", Integer.toString(writer.pid())).requireSuccess();
            return trip;
        }
    }

    private void add(
            String name, List<Trip> trips, ToDoubleFunction<Trip> figure, String baselineName, double[] baseline) {
        rows.add(Measurement.withBaseline(name, "ms", Measurement.values(trips, figure), baselineName, baseline));
    }

    private List<Trip> trips(String arguments, int count) throws IOException {
        List<Trip> trips = new ArrayList<>();
        try (Probe writer = writer(arguments)) {
            for (int i = 0; i < count; i++) {
                trips.add(move(writer, i));
            }
        }
        return trips;
    }

    private void largeMemory(String name, String option) throws IOException {
        int count = Math.min(samples, 3);
        double[] small = trips(MEBIBYTES + " 0" + option, count).stream()
                .mapToDouble(Trip::pause)
                .toArray();
        add("pause, 8 GiB at rest" + name, trips(LARGE_MEBIBYTES + " 0" + option, count), Trip::pause, "1 GiB", small);
    }

    /** Gives the program the first processor, and both runtimes the others. */
    private void speed() throws IOException, InterruptedException {
        int last = Runtime.getRuntime().availableProcessors() - 1;
        double[] ratios = new double[samples];
        setProcessorsOfRuntimes(Math.min(1, last) + "-" + last);
        try {
            for (int i = 0; i < samples; i++) {
                try (Probe writer = writer(MEBIBYTES + " " + MEGABYTES_PER_SECOND + " computes")) {
                    lab.exec(HOME, "taskset", "-pc", "0", Integer.toString(writer.pid()))
                            .requireSuccess();
                    figures(writer);
                    Thread.sleep(1000);
                    ratios[i] = move(writer, 0).speedRatio();
                }
            }
        } finally {
            setProcessorsOfRuntimes("0-" + last);
        }
        rows.add(Measurement.withoutBaseline(
                "speed during the move, with a free processor", "of its normal speed", new Samples(ratios)));
    }

    private void setProcessorsOfRuntimes(String processors) {
        for (String node : List.of(HOME, TARGET)) {
            // A thread that has just ended makes the command fail, after it has changed the others.
            lab.exec(
                    node,
                    "sh",
                    "-c",
                    "for t in /proc/$(pgrep -f 'jar node')/task/*; do taskset -pc $0 ${t##*/}; done",
                    processors);
        }
    }

    private void estimates() {
        long close = estimateRatios.stream()
                .filter(ratio -> ratio >= 0.5 && ratio <= 2)
                .count();
        rows.add(Measurement.withoutBaseline(
                "estimated pause within a factor of 2",
                "of " + estimateRatios.size() + " moves",
                new Samples(close / (double) estimateRatios.size())));
    }

    private void smallPrograms() throws IOException, InterruptedException {
        nodes.passTurn();
        rows.add(Measurement.withoutBaseline("pause of a small program", "ms", new Samples(pauses("0 0"))));
        nodes.passTurn();
        rows.add(Measurement.withoutBaseline("pause with 256 threads", "ms", new Samples(pauses("0 0 threads=256"))));
    }

    private double[] pauses(String arguments) throws IOException {
        double[] pauses = new double[2 * nodes.effort().bigMoves()];
        try (Probe writer = writer(arguments)) {
            for (int i = 0; i < pauses.length; i++) {
                figures(writer);
                writer.move(i % 2 == 0 ? TARGET : HOME);
                pauses[i] = figures(writer)[0];
            }
        }
        return pauses;
    }
}
