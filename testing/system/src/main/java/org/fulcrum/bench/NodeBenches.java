package org.fulcrum.bench;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.fulcrum.bench.Alternation.Turn;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.bench.result.Samples;
import org.fulcrum.lab.Lab;

/**
 * The benches that share one lab of two nodes. Each bench passes its turn after a sample, while its programs are idle.
 * Not thread-safe.
 */
final class NodeBenches {
    static final String HOME = "n1";
    static final String TARGET = "n2";
    private static final int SMALL_BYTES = 65536;
    private static final int BLOCK_BYTES = 65536;

    private static final int STREAM_PORT = 6100;
    private static final int BLOCKS_PORT = 6200;
    private static final long RAW_BYTES = 128L << 20;

    private static final List<Integer> MESSAGE_SIZES = List.of(1, 1 << 20);
    private static final double SECONDS_PER_MESSAGE_SIZE = 0.3;

    private final Lab lab;
    private final Effort effort;
    private final Turn turn;
    private final String targetAddress;

    /** Installs the probe program in a lab of two nodes. */
    NodeBenches(Lab lab, Effort effort, Turn turn) throws IOException {
        this.lab = lab;
        this.effort = effort;
        this.turn = turn;
        Probe.install(lab);
        JsonElement status =
                JsonParser.parseString(lab.script("status", "--json").requireSuccess());
        targetAddress = find(
                        status.getAsJsonObject().getAsJsonArray("nodes"),
                        n -> n.get("name").getAsString().equals(TARGET))
                .get("address")
                .getAsString();
    }

    Lab lab() {
        return lab;
    }

    Effort effort() {
        return effort;
    }

    /** Lets the other build of a comparison take its next sample. */
    void passTurn() throws InterruptedException {
        turn.pass();
    }

    /** Measures the memory and the CPU time that an idle node uses. */
    List<Measurement> idle() throws IOException, InterruptedException {
        RuntimeUsage.awaitWarmUp(lab);
        RuntimeUsage runtime = new RuntimeUsage(lab, HOME);
        Thread.sleep(Duration.ofSeconds(effort.startUpSeconds()));
        double[] percent = new double[3];
        for (int i = 0; i < percent.length; i++) {
            RuntimeUsage.Period period = runtime.fromNow();
            long start = System.nanoTime();
            turn.pass(); // two idle labs are measured at the same time
            Thread.sleep(Duration.ofSeconds(effort.idleSeconds()).minusNanos(System.nanoTime() - start));
            percent[i] = period.percentOfCore();
        }
        return List.of(
                Measurement.withoutBaseline("node at rest, resident", "MB", new Samples(runtime.residentBytes() / 1e6)),
                Measurement.withoutBaseline("node at rest, CPU", "% of a core", new Samples(percent)));
    }

    /**
     * Measures how long a small program is frozen during a move: the first move after the node's start, and later
     * moves.
     */
    List<Measurement> smallMove() throws IOException, InterruptedException {
        RuntimeUsage.awaitWarmUp(lab);
        try (Probe probe = Probe.managed(lab, HOME, "hold " + SMALL_BYTES)) {
            probe.line();
            probe.move(TARGET);
            double first = frozenMillis(probe);
            double[] warm = new double[effort.warmMoves()];
            for (int i = 0; i < warm.length; i++) {
                probe.move(i % 2 == 0 ? "home" : TARGET);
                warm[i] = frozenMillis(probe);
                turn.pass();
            }
            Samples samples = new Samples(warm);
            return List.of(
                    Measurement.withoutBaseline("small program frozen, warm", "ms", samples),
                    Measurement.withBaseline(
                            "small program frozen, first move", "ms", new double[] {first}, "warm", new double[] {
                                samples.median()
                            }));
        }
    }

    private double frozenMillis(Probe probe) {
        return lastMove(probe).get("frozenMillis").getAsDouble();
    }

    /**
     * Measures a program at home with and without Fulcrum. The runs alternate, so that both are measured under the same
     * load.
     */
    List<Measurement> atHome() throws IOException, InterruptedException {
        return List.of(atHome("at home, computing", "spin 100000000"), atHome("at home, calling", "syscalls 2000000"));
    }

    private Measurement atHome(String name, String arguments) throws IOException, InterruptedException {
        double[] with = new double[effort.rounds()];
        double[] without = new double[effort.rounds()];
        for (int i = 0; i < with.length; i++) {
            with[i] = runOnce(Probe.managed(lab, HOME, arguments));
            without[i] = runOnce(Probe.unmanaged(lab, HOME, arguments));
            turn.pass();
        }
        return Measurement.withBaseline(name, "s", with, "without Fulcrum", without);
    }

    private static double runOnce(Probe probe) throws IOException {
        try (probe) {
            return probe.number();
        }
    }

    /** Returns the benches of forwarded calls in this lab. */
    CallBenches calls() {
        return new CallBenches(lab, effort, turn, targetAddress);
    }

    /**
     * Measures a program that was moved: how fast it reads files of its home node, and how fast it computes. Also
     * measures how much data a second move sends.
     */
    List<Measurement> away() throws IOException, InterruptedException {
        return List.of(blocks(), computing(), secondMove());
    }

    private Measurement blocks() throws IOException, InterruptedException {
        double[] blocks = new double[effort.batches()];
        double[] raw = new double[effort.batches()];
        try (Probe away = Probe.managed(lab, HOME, "call read-block /tmp")) {
            away.line();
            away.move(TARGET);
            away.batch();
            for (int i = 0; i < blocks.length; i++) {
                blocks[i] = BLOCK_BYTES / away.batch() * 1000;
                raw[i] = streamBytesPerSecond(BLOCKS_PORT + i, RAW_BYTES) / 1e6;
                turn.pass();
            }
        }
        return Measurement.withBaseline("file read in blocks of 64 KiB", "MB/s", blocks, "one TCP stream", raw);
    }

    private Measurement computing() throws IOException, InterruptedException {
        double[] moved = new double[effort.rounds()];
        double[] stayed = new double[effort.rounds()];
        try (Probe away = Probe.managed(lab, HOME, "spins 100000000");
                Probe home = Probe.unmanaged(lab, HOME, "spins 100000000")) {
            away.line();
            home.line();
            away.move(TARGET);
            for (int i = 0; i < moved.length; i++) {
                moved[i] = away.batch();
                stayed[i] = home.batch();
                turn.pass();
            }
        }
        return Measurement.withBaseline("away, computing", "s", moved, "at home", stayed);
    }

    /**
     * Measures how much data a second move to the same node sends. That node already has the program's code and
     * libraries.
     */
    private Measurement secondMove() throws IOException {
        try (Probe probe = Probe.managed(lab, HOME, "hold " + SMALL_BYTES)) {
            probe.line();
            probe.move(TARGET);
            probe.move("home");
            double ownKilobytes = anonymousBytes(probe) / 1e3;
            probe.move(TARGET);
            double sentKilobytes = lastMove(probe).get("bytes").getAsDouble() / 1e3;
            return Measurement.withBaseline(
                    "sent by a second move", "kB", new double[] {sentKilobytes}, "its own memory", new double[] {
                        ownKilobytes
                    });
        }
    }

    private double anonymousBytes(Probe probe) {
        String line = lab.exec(HOME, "grep", "RssAnon:", "/proc/" + probe.pid() + "/status")
                .requireSuccess();
        return Double.parseDouble(line.replaceAll("[^0-9]", "")) * 1024;
    }

    /**
     * Measures how fast a program with much memory is moved. The baseline is one TCP stream whose receiver writes the
     * data to new memory pages.
     */
    List<Measurement> bigMove() throws IOException, InterruptedException {
        double[] raw = new double[effort.bigMoves()];
        double[] moved = new double[effort.bigMoves()];
        // the first pair does not count: the first big move of a node is slower than later ones
        for (int i = -1; i < raw.length; i++) {
            double rawSpeed = streamBytesPerSecond(STREAM_PORT + 1 + i, bigBytes()) / 1e6;
            double moveSpeed = bigMoveBytesPerSecond() / 1e6;
            turn.pass();
            if (i >= 0) {
                raw[i] = rawSpeed;
                moved[i] = moveSpeed;
            }
        }
        return List.of(Measurement.withBaseline(
                "moving " + MpiPairs.bytes(bigBytes()), "MB/s", moved, "one TCP stream into fresh memory", raw));
    }

    private long bigBytes() {
        return (long) effort.bigMoveMib() << 20;
    }

    private double bigMoveBytesPerSecond() throws IOException {
        try (Probe probe = Probe.managed(lab, HOME, "hold " + bigBytes())) {
            probe.line();
            probe.move(TARGET);
            JsonObject move = lastMove(probe);
            return move.get("bytes").getAsDouble() / (move.get("totalMillis").getAsDouble() / 1000);
        }
    }

    double streamBytesPerSecond(int port, long bytes) throws IOException {
        String arguments = " " + targetAddress + " " + port + " " + bytes;
        try (Probe sink = Probe.unmanaged(lab, TARGET, "sink" + arguments)) {
            sink.line();
            Probe source = Probe.unmanaged(lab, HOME, "source" + arguments);
            try (source) {
                return sink.number();
            }
        }
    }

    /** Measures messages between two ranks that have moved: one rank to the other node, and both ranks. */
    List<Measurement> dicom() throws IOException, InterruptedException {
        PingPong pingPong = new PingPong(lab, MESSAGE_SIZES, SECONDS_PER_MESSAGE_SIZE);
        List<Measurement> rows = new ArrayList<>(dicom(pingPong, "on two nodes", List.of(TARGET)));
        rows.addAll(dicom(pingPong, "away on one node", List.of(TARGET, TARGET)));
        return rows;
    }

    private List<Measurement> dicom(PingPong pingPong, String where, List<String> targets)
            throws IOException, InterruptedException {
        double[] latency = new double[effort.mpiRounds()];
        double[] bandwidth = new double[effort.mpiRounds()];
        for (int i = 0; i < latency.length; i++) {
            List<JsonObject> sizes = pingPong.run("dicom", HOME + ":2", targets);
            latency[i] = sizes.getFirst().get(PingPong.LATENCY).getAsDouble();
            bandwidth[i] = sizes.getLast().get(PingPong.BANDWIDTH).getAsDouble();
            turn.pass();
        }
        return List.of(
                Measurement.withoutBaseline("DiCOM latency " + where + ", 1 B", "µs", new Samples(latency)),
                Measurement.withoutBaseline("DiCOM bandwidth " + where + ", 1 MiB", "MB/s", new Samples(bandwidth)));
    }

    private JsonObject lastMove(Probe probe) {
        JsonElement processes = lab.json(HOME, "ps");
        JsonElement list = processes.isJsonArray()
                ? processes
                : processes.getAsJsonObject().get("processes");
        return find(list.getAsJsonArray(), p -> p.get("pid").getAsInt() == probe.pid())
                .getAsJsonObject("lastMove");
    }

    private static JsonObject find(Iterable<JsonElement> list, Predicate<JsonObject> matches) {
        for (JsonElement element : list) {
            if (matches.test(element.getAsJsonObject())) {
                return element.getAsJsonObject();
            }
        }
        throw new AssertionError("no matching entry in " + list);
    }
}
