package org.fulcrum.bench;

import static org.fulcrum.bench.PingPong.BANDWIDTH;
import static org.fulcrum.bench.PingPong.LATENCY;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.bench.result.Samples;
import org.fulcrum.lab.Lab;

/** Measures MPI jobs with a job network. Each job has two ranks, which start on n1 and n2. */
final class MpiNodes {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final long POLL_INTERVAL_MILLIS = 50;
    private static final String NODES = "n1,n2";
    private static final String WITHOUT_FULCRUM = "without Fulcrum";

    /** Sizes of the messages for the latency and for the bandwidth, in bytes. */
    private static final List<Integer> SIZES = List.of(1, 1_048_576);

    private static final double SECONDS_PER_SIZE = 0.5;

    /** With a binding, both ranks would use the first processor, because the nodes are on one machine. */
    private static final List<String> PLACEMENT = List.of("-n", "2", "--map-by", "node", "--bind-to", "none");

    private static final List<String> TCP = List.of("--mca", "btl", "tcp,self");
    private static final Pattern LAMMPS_SECONDS = Pattern.compile("Loop time of ([0-9.]+) on 2 procs");
    private static final Pattern LONGEST_WAIT = Pattern.compile("longest-millis=([0-9.]+) errors=0\n");

    private final Lab lab;
    private final Effort effort;
    private final PingPong pingPong;
    private final Path programs;
    private final Path directory;
    private final Path output;

    private MpiNodes(Lab lab, Effort effort) throws IOException {
        this.lab = lab;
        this.effort = effort;
        pingPong = new PingPong(lab, SIZES, SECONDS_PER_SIZE);
        programs = MpiApplication.directory(lab);
        lab.exec("n1", "chmod", "-R", "a+rX", programs.toString()).requireSuccess();
        directory = createJobDirectory(lab);
        output = directory.resolve("out");
    }

    static List<Measurement> measure(Effort effort) throws IOException, InterruptedException {
        List<Measurement> rows = new ArrayList<>();
        try (Lab lab = Lab.up("bench-mpi-nodes", 3)) {
            RuntimeUsage.awaitWarmUp(lab);
            MpiNodes bench = new MpiNodes(lab, effort);
            rows.addAll(bench.lammps());
            rows.addAll(bench.tcp());
            rows.add(bench.dicom());
            rows.addAll(bench.longestWait());
        }
        rows.addAll(FirstSrun.measure(effort));
        return rows;
    }

    /** Creates a working directory that all nodes see, and that belongs to the user of {@link #asUser}. */
    static Path createJobDirectory(Lab lab) {
        Path directory = lab.stateDirectory().resolve("job");
        lab.exec("n1", "install", "-d", "-o", "nobody", directory.toString()).requireSuccess();
        return directory;
    }

    /** Returns a command that runs the words as the user nobody, in a directory. */
    static String[] asUser(Path directory, List<String> words) {
        Stream<String> user = Stream.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups");
        Stream<String> place = Stream.of("env", "-C", directory.toString(), "HOME=" + directory);
        return Stream.of(user, place, words.stream()).flatMap(part -> part).toArray(String[]::new);
    }

    private List<Measurement> lammps() throws IOException {
        MpiApplication lammps = MpiApplication.lammps(12, 3000);
        Files.copy(programs.resolve("melt.lammps"), directory.resolve("melt.lammps"));
        List<String> program = lammps.words();
        int rounds = effort.rounds();
        double[][] loopSeconds = new double[2][rounds];
        double[][] totalSeconds = new double[2][rounds];
        for (int round = 0; round < rounds; round++) {
            long start = System.nanoTime();
            String inParts = awaitOutput(startWithTcp(program));
            long middle = System.nanoTime();
            String plain = runWithoutFulcrum(program);
            totalSeconds[0][round] = (middle - start) / 1e9;
            totalSeconds[1][round] = (System.nanoTime() - middle) / 1e9;
            if (lammps.resultsIn(plain).isEmpty() || !lammps.resultsIn(inParts).equals(lammps.resultsIn(plain))) {
                throw new IOException("LAMMPS has other results in a job network: " + inParts + "; without: " + plain);
            }
            loopSeconds[0][round] = number(LAMMPS_SECONDS, inParts);
            loopSeconds[1][round] = number(LAMMPS_SECONDS, plain);
        }
        String name = "LAMMPS on two nodes in a job network, ";
        return List.of(
                Measurement.withBaseline(name + "time steps", "s", loopSeconds[0], WITHOUT_FULCRUM, loopSeconds[1]),
                Measurement.withBaseline(
                        name + "with start and end", "s", totalSeconds[0], WITHOUT_FULCRUM, totalSeconds[1]));
    }

    private List<Measurement> tcp() throws IOException {
        List<String> program = pingPong.command();
        List<List<JsonObject>> parts = new ArrayList<>();
        List<List<JsonObject>> nodes = new ArrayList<>();
        for (int round = 0; round < effort.rounds(); round++) {
            parts.add(PingPong.parse(awaitOutput(startWithTcp(program))));
            nodes.add(PingPong.parse(runWithoutFulcrum(program)));
        }
        return List.of(
                latency("TCP", parts, nodes),
                Measurement.withBaseline(
                        "TCP between parts, bandwidth, " + MpiPairs.bytes(SIZES.getLast()),
                        "MB/s",
                        values(parts, 1, BANDWIDTH),
                        "between nodes",
                        values(nodes, 1, BANDWIDTH)));
    }

    private Measurement dicom() throws IOException, InterruptedException {
        List<String> launcher = List.of("fulcrum", "mpirun", "--nodes", NODES);
        List<List<JsonObject>> parts = new ArrayList<>();
        List<List<JsonObject>> nodes = new ArrayList<>();
        for (int round = 0; round < effort.rounds(); round++) {
            parts.add(PingPong.parse(awaitOutput(start(join(launcher, PLACEMENT, pingPong.command())))));
            nodes.add(pingPong.run("dicom", NODES, List.of()));
        }
        return latency("DiCOM", parts, nodes);
    }

    private static Measurement latency(String transport, List<List<JsonObject>> parts, List<List<JsonObject>> nodes) {
        return Measurement.withBaseline(
                transport + " between parts, latency, " + MpiPairs.bytes(SIZES.getFirst()),
                "µs",
                values(parts, 0, LATENCY),
                "between nodes",
                values(nodes, 0, LATENCY));
    }

    private static double[] values(List<List<JsonObject>> rounds, int sizeIndex, String field) {
        return rounds.stream()
                .mapToDouble(round -> round.get(sizeIndex).get(field).getAsDouble())
                .toArray();
    }

    /** Moves the part of rank 1 to n3, while rank 0 measures its waits for answers. */
    private List<Measurement> longestWait() throws IOException, InterruptedException {
        Path endFile = directory.resolve("end");
        List<String> program = List.of(
                programs.resolve("round_trips").toString(), String.valueOf(effort.bigMoveMib()), endFile.toString());
        double[] waits = new double[effort.bigMoves()];
        double[] pauses = new double[waits.length];
        for (int round = 0; round < waits.length; round++) {
            Files.deleteIfExists(endFile);
            Process job = startWithTcp(program);
            awaitReady(job);
            pauses[round] = movePart("n2", "n3");
            Files.writeString(endFile, "");
            waits[round] = number(LONGEST_WAIT, awaitOutput(job));
        }
        String part = "a part with " + MpiPairs.bytes((long) effort.bigMoveMib() << 20);
        return List.of(
                Measurement.withoutBaseline("pause of " + part, "ms", new Samples(pauses)),
                Measurement.withBaseline(
                        "longest wait of another rank while " + part + " moves",
                        "ms",
                        waits,
                        "twice the pause plus 1 s",
                        Arrays.stream(pauses).map(pause -> 2 * pause + 1000).toArray()));
    }

    private void awaitReady(Process job) throws IOException, InterruptedException {
        Instant deadline = Instant.now().plus(TIMEOUT);
        while (!readOutput().contains("ready\n")) {
            if (!job.isAlive() || Instant.now().isAfter(deadline)) {
                throw new IOException("the ranks did not start: " + readOutput());
            }
            Thread.sleep(POLL_INTERVAL_MILLIS);
        }
    }

    /** Moves a part of the running job, and returns its pause in milliseconds. */
    private double movePart(String part, String node) {
        String id = lab.json("n1", "jobs").getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(job -> job.get("state").getAsString().equals("running"))
                .filter(job -> job.get("command").getAsString().contains("round_trips"))
                .findFirst()
                .orElseThrow(() -> new AssertionError("'fulcrum jobs' does not list the running job"))
                .get("id")
                .getAsString();
        return JobBench.move(lab, id + "/" + part, node);
    }

    private Process startWithTcp(List<String> program) throws IOException {
        return start(join(List.of("fulcrum", "run", "--nodes", NODES, "--", "mpirun"), TCP, PLACEMENT, program));
    }

    /** Starts a job on n1. Its output goes to a file, because a pipe would tie the job to its node. */
    private Process start(List<String> words) throws IOException {
        Files.deleteIfExists(output);
        List<String> shell = List.of("sh", "-c", "exec \"$@\" >>\"$0\" 2>&1 </dev/null", output.toString());
        return lab.startCommand("n1", asUser(directory, join(shell, words)));
    }

    private String awaitOutput(Process job) throws IOException {
        Lab.CommandResult result = Lab.awaitResult(job, TIMEOUT);
        if (result.status() != 0) {
            throw new IOException("a job ended with status " + result.status() + ": " + result.errors() + readOutput());
        }
        return readOutput();
    }

    private String readOutput() throws IOException {
        return Files.exists(output) ? Files.readString(output) : "";
    }

    /** Runs plain mpirun as root, because the remote shell of the lab has no other user. */
    private String runWithoutFulcrum(List<String> program) {
        String shell = lab.stateDirectory().resolve("bin/lab-rsh").toString();
        List<String> launcher =
                List.of("mpirun", "--allow-run-as-root", "--mca", "plm_rsh_agent", shell, "--host", NODES);
        List<String> words = join(List.of("env", "-C", directory.toString()), launcher, TCP, PLACEMENT, program);
        return lab.exec("n1", TIMEOUT, words.toArray(String[]::new)).requireSuccess();
    }

    @SafeVarargs
    private static List<String> join(List<String>... lists) {
        List<String> words = new ArrayList<>();
        for (List<String> list : lists) {
            words.addAll(list);
        }
        return words;
    }

    private static double number(Pattern pattern, String text) throws IOException {
        Matcher matcher = pattern.matcher(text);
        if (!matcher.find()) {
            throw new IOException("the output of a job does not match '" + pattern + "': " + text);
        }
        return Double.parseDouble(matcher.group(1));
    }
}
