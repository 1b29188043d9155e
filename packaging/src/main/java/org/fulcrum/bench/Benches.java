package org.fulcrum.bench;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.fulcrum.bench.Measurement.Goal;
import org.fulcrum.lab.Lab;

/**
 * All benches. Most of them share one lab of two nodes. Benches of whole clusters start their own labs. Not
 * thread-safe.
 */
final class Benches {
    private static final String HOME = "n1";
    private static final String TARGET = "n2";
    private static final long BIG_BYTES = 1L << 30;
    private static final int SMALL_BYTES = 65536;
    private static final int BLOCK_BYTES = 65536;
    private static final double MAX_RATIO_BORROWED = 1.5;
    private static final double MAX_RATIO_INJECTED = 2.5;
    private static final int PING_PORT = 6000;
    private static final int STREAM_PORT = 6100;
    private static final int BLOCKS_PORT = 6200;
    private static final long RAW_BYTES = 128L << 20;
    private static final int WARM_UP_SECONDS = 60;

    /**
     * Benches whose results share the file {@code latest}, in the order in which they run. {@code small-move} must come
     * before all other moves, because it measures the first move of a new node.
     */
    static final List<NamedBench> BASIC = List.of(
            new NamedBench("idle", "memory and CPU of a node at rest", Benches::idle),
            new NamedBench(
                    "small-move",
                    "how long a small program is frozen in its first move and in later moves",
                    Benches::smallMove),
            new NamedBench("at-home", "speed of a program at home, with and without Fulcrum", Benches::atHome),
            new NamedBench("calls", "forwarded system calls, compared with a TCP round trip", Benches::calls),
            new NamedBench(
                    "away",
                    "a program on another node: file reads, computing speed, and the data of a second move",
                    Benches::away),
            new NamedBench(
                    "big-move", "the move of 1 GiB, compared with one TCP stream into fresh memory", Benches::bigMove),
            new NamedBench(
                    "join",
                    "time until a new node has work (paper, section 1)",
                    benches -> ClusterBenches.join(benches.effort)),
            new NamedBench(
                    "spread",
                    "a job of long and short processes on six separate nodes (paper, Table 3); takes 16 minutes",
                    benches -> ClusterBenches.spread(benches.effort)),
            new NamedBench(
                    "pressure",
                    "a job that needs more memory than its node has (paper, section 4.5)",
                    benches -> ClusterBenches.pressure(benches.effort)));

    /** Benches that have their own result files. */
    static final List<NamedBench> WITH_OWN_FILES = List.of(
            new NamedBench("commands", "time of the installed commands", benches -> CommandBench.measure()),
            new NamedBench(
                    "console",
                    "the console's window with 1,000 nodes and 20,000 programs",
                    benches -> ConsoleBench.measure()),
            new NamedBench(
                    "sweep",
                    "twelve short jobs that start on one node, compared with GNU parallel; takes 18 minutes",
                    benches -> Sweeps.shortJobs(benches.effort)),
            new NamedBench(
                    "sweep-long",
                    "like sweep, with jobs of 1 to 5 minutes; takes 16 minutes",
                    benches -> Sweeps.longJobs()),
            new NamedBench(
                    "mpi-moves",
                    "messages between ranks that are moved at random; each message is checked (paper, section 3.2)",
                    benches -> MpiStorms.moves(benches.effort)),
            new NamedBench(
                    "mpi-kills",
                    "like mpi-moves, while runtimes of other nodes are killed",
                    benches -> MpiStorms.kills(benches.effort)),
            new NamedBench(
                    "mpi-answers",
                    "results of NetPIPE, hpcc and LAMMPS while all their ranks are moved",
                    benches -> MpiAnswers.all()),
            new NamedBench(
                    "mpi-away",
                    "computing kernels with 0 to 4 ranks on other nodes (paper, Table 1)",
                    benches -> MpiKernels.away(benches.effort)),
            new NamedBench(
                    "mpi-trips",
                    "computing kernels while one rank is moved to another node and back (paper, Table 2)",
                    MpiKernels::trips),
            new NamedBench(
                    "mpi-pairs",
                    "latency and bandwidth between two ranks, compared with TCP and shared memory (paper, Fig. 1)",
                    benches -> MpiPairs.measure(benches.effort)));

    private final Lab lab;
    private final Effort effort;

    Benches(Lab lab, Effort effort) {
        this.lab = lab;
        this.effort = effort;
    }

    /** Runs one bench. */
    interface Bench {
        List<Measurement> run(Benches benches) throws IOException, InterruptedException;
    }

    /** A bench, its name on the command line, and a description of what it measures. */
    record NamedBench(String name, String description, Bench bench) {}

    /** Measures the memory and the CPU time that an idle node uses. */
    private List<Measurement> idle() throws IOException, InterruptedException {
        awaitWarmUp();
        int pid = runtimePid();
        double[] percent = new double[3];
        for (int i = 0; i < percent.length; i++) {
            double before = cpuSeconds(pid);
            Thread.sleep(effort.idleSeconds() * 1000L);
            percent[i] = (cpuSeconds(pid) - before) / effort.idleSeconds() * 100;
        }
        return List.of(
                Measurement.withoutBaseline(
                        "node at rest, resident", "MB", new Samples(residentBytes(pid) / 1e6), Goal.atMost(150)),
                Measurement.withoutBaseline("node at rest, CPU", "% of a core", new Samples(percent), Goal.atMost(1)));
    }

    /**
     * Waits until both runtimes have finished their warm-up, at most 60 s. So the warm-up does not affect the results.
     */
    private void awaitWarmUp() throws IOException, InterruptedException {
        long deadline = System.nanoTime() + WARM_UP_SECONDS * 1_000_000_000L;
        for (String node : List.of(HOME, TARGET)) {
            Path log = lab.stateDirectory().resolve(node).resolve("runtime.log");
            while (!Files.readString(log).contains("warm-up") && System.nanoTime() - deadline < 0) {
                Thread.sleep(100);
            }
        }
    }

    /**
     * Measures how long a small program is frozen during a move: the first move after the node's start, and later
     * moves.
     */
    private List<Measurement> smallMove() throws IOException, InterruptedException {
        awaitWarmUp();
        try (Probe probe = Probe.managed(lab, HOME, "hold " + SMALL_BYTES)) {
            probe.line();
            probe.move(TARGET);
            double first = frozenMillis(probe);
            double[] warm = new double[effort.warmMoves()];
            for (int i = 0; i < warm.length; i++) {
                probe.move(i % 2 == 0 ? "home" : TARGET);
                warm[i] = frozenMillis(probe);
            }
            Samples samples = new Samples(warm);
            return List.of(
                    Measurement.withoutBaseline("small program frozen, warm", "ms", samples, Goal.atMost(50)),
                    Measurement.withBaseline(
                            "small program frozen, first move",
                            "ms",
                            new double[] {first},
                            "warm",
                            new double[] {samples.median()},
                            Goal.atMost(2)));
        }
    }

    private double frozenMillis(Probe probe) {
        return lastMove(probe).get("frozenMillis").getAsDouble();
    }

    /**
     * Measures a program at home with and without Fulcrum. The runs alternate, so that both are measured under the same
     * load.
     */
    private List<Measurement> atHome() throws IOException {
        return List.of(atHome("at home, computing", "spin 100000000"), atHome("at home, calling", "syscalls 2000000"));
    }

    private Measurement atHome(String name, String arguments) throws IOException {
        double[] with = new double[effort.rounds()];
        double[] without = new double[effort.rounds()];
        for (int i = 0; i < with.length; i++) {
            with[i] = runOnce(Probe.managed(lab, HOME, arguments));
            without[i] = runOnce(Probe.unmanaged(lab, HOME, arguments));
        }
        return Measurement.withBaseline(name, "s", with, "without Fulcrum", without, Goal.atMost(1.05));
    }

    private static double runOnce(Probe probe) throws IOException {
        try (probe) {
            return probe.number();
        }
    }

    /** Compares forwarded system calls with a TCP round trip between the same two nodes. */
    private List<Measurement> calls() throws IOException {
        return List.of(
                calls("forwarded read of a file", "read-file", MAX_RATIO_BORROWED),
                calls("forwarded read of a pipe", "read-pipe", MAX_RATIO_BORROWED),
                calls("forwarded write to a pipe", "write-pipe", MAX_RATIO_BORROWED),
                calls("forwarded poll of a pipe", "poll-pipe", MAX_RATIO_BORROWED),
                calls("poll that finds nothing", "poll-nothing", MAX_RATIO_BORROWED),
                calls("forwarded getppid", "getppid", MAX_RATIO_INJECTED),
                calls("forwarded umask", "umask", MAX_RATIO_INJECTED));
    }

    private Measurement calls(String name, String call, double maxRatio) throws IOException {
        String host = addressOf(TARGET);
        double[] forwarded = new double[effort.batches()];
        double[] roundTrip = new double[effort.batches()];
        try (Probe echo = Probe.unmanaged(lab, TARGET, "echo " + host + " " + PING_PORT);
                Probe away = Probe.managed(lab, HOME, "call " + call + " /etc/hostname")) {
            echo.line();
            away.line();
            away.move(TARGET);
            try (Probe ping = Probe.unmanaged(lab, HOME, "ping " + host + " " + PING_PORT)) {
                ping.line();
                // the first two pairs do not count: caches and compilers warm up
                for (int i = -2; i < forwarded.length; i++) {
                    double forwardedMicros = away.batch() / 1000;
                    double roundTripMicros = ping.batch() / 1000;
                    if (i >= 0) {
                        forwarded[i] = forwardedMicros;
                        roundTrip[i] = roundTripMicros;
                    }
                }
            }
        }
        return Measurement.withBaseline(
                name, "µs", forwarded, "TCP round trip of 64 B", roundTrip, Goal.atMost(maxRatio));
    }

    /**
     * Measures a program that was moved: how fast it reads files of its home node, and how fast it computes. Also
     * measures how much data a second move sends.
     */
    private List<Measurement> away() throws IOException {
        return List.of(blocks(), computing(), secondMove());
    }

    private Measurement blocks() throws IOException {
        double[] blocks = new double[effort.batches()];
        double[] raw = new double[effort.batches()];
        try (Probe away = Probe.managed(lab, HOME, "call read-block /tmp")) {
            away.line();
            away.move(TARGET);
            away.batch();
            for (int i = 0; i < blocks.length; i++) {
                blocks[i] = BLOCK_BYTES / away.batch() * 1000;
                raw[i] = streamBytesPerSecond(BLOCKS_PORT + i, RAW_BYTES) / 1e6;
            }
        }
        return Measurement.withBaseline(
                "file read in blocks of 64 KiB", "MB/s", blocks, "one TCP stream", raw, Goal.atLeast(0.6));
    }

    private Measurement computing() throws IOException {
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
            }
        }
        return Measurement.withBaseline("away, computing", "s", moved, "at home", stayed, Goal.atMost(1.01));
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
                    "sent by a second move",
                    "kB",
                    new double[] {sentKilobytes},
                    "its own memory",
                    new double[] {ownKilobytes},
                    Goal.atMost(1));
        }
    }

    private double anonymousBytes(Probe probe) {
        String line = lab.exec(HOME, "grep", "RssAnon:", "/proc/" + probe.pid() + "/status")
                .requireSuccess();
        return Double.parseDouble(line.replaceAll("[^0-9]", "")) * 1024;
    }

    /**
     * Measures how fast a program with 1 GiB of memory is moved. The baseline is one TCP stream whose receiver writes
     * the data to new memory pages.
     */
    private List<Measurement> bigMove() throws IOException {
        double[] raw = new double[effort.bigMoves()];
        double[] moved = new double[effort.bigMoves()];
        for (int i = 0; i < raw.length; i++) {
            raw[i] = streamBytesPerSecond(STREAM_PORT + i, BIG_BYTES) / 1e6;
            moved[i] = bigMoveBytesPerSecond() / 1e6;
        }
        return List.of(Measurement.withBaseline(
                "moving 1 GiB", "MB/s", moved, "one TCP stream into fresh memory", raw, Goal.atLeast(0.8)));
    }

    private double bigMoveBytesPerSecond() throws IOException {
        try (Probe probe = Probe.managed(lab, HOME, "hold " + BIG_BYTES)) {
            probe.line();
            probe.move(TARGET);
            JsonObject move = lastMove(probe);
            return move.get("bytes").getAsDouble() / (move.get("totalMillis").getAsDouble() / 1000);
        }
    }

    double streamBytesPerSecond(int port, long bytes) throws IOException {
        String arguments = " " + addressOf(TARGET) + " " + port + " " + bytes;
        try (Probe sink = Probe.unmanaged(lab, TARGET, "sink" + arguments)) {
            sink.line();
            Probe source = Probe.unmanaged(lab, HOME, "source" + arguments);
            try (source) {
                return sink.number();
            }
        }
    }

    private String addressOf(String node) {
        return statusOf(node).get("address").getAsString();
    }

    private JsonObject statusOf(String node) {
        JsonElement status =
                JsonParser.parseString(lab.script("status", "--json").requireSuccess());
        return find(
                status.getAsJsonObject().getAsJsonArray("nodes"),
                n -> n.get("name").getAsString().equals(node));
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

    /**
     * Returns the process id of the home node's runtime, as seen from this machine. The runtime is the java process
     * among the children of the node's init process.
     */
    private int runtimePid() throws IOException {
        int init = statusOf(HOME).get("initPid").getAsInt();
        String children = Files.readString(Path.of("/proc/" + init + "/task/" + init + "/children"));
        for (String child : children.strip().split(" +", -1)) {
            if (Files.readString(Path.of("/proc/" + child + "/comm")).strip().equals("java")) {
                return Integer.parseInt(child);
            }
        }
        throw new IOException("no java process among the children of " + HOME + ": " + children);
    }

    private static double residentBytes(int pid) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + pid + "/status")).stream()
                .filter(line -> line.startsWith("VmRSS:"))
                .mapToDouble(line -> Double.parseDouble(line.replaceAll("[^0-9]", "")) * 1024)
                .findFirst()
                .orElseThrow();
    }

    /** Returns the CPU time that a process and all its threads have used so far, in seconds. */
    private static double cpuSeconds(int pid) throws IOException {
        String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        long ticks = Long.parseLong(fields[11]) + Long.parseLong(fields[12]);
        // Linux reports these times in units of 1/100 s (USER_HZ), independent of the kernel's own HZ (time(7)).
        return ticks / 100.0;
    }
}
