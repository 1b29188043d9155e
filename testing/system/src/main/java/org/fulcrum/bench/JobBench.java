package org.fulcrum.bench;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.bench.result.Samples;
import org.fulcrum.lab.Lab;

/** Measures whole jobs that get new homes. */
final class JobBench {
    private static final int SAMPLES = 9;

    /** Many short samples, because the speed of a shared machine changes by more than the measured difference. */
    private static final int SPEED_SAMPLES = 101;

    private static final int DRAINED_JOBS = 64;
    private static final int LARGE_JOBS = 4;
    private static final long LARGE_BYTES = 1L << 30;
    private static final int STREAM_PORT = 6500;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** Executes each line that arrives through a named pipe. Between two lines, the job has no such pipe open. */
    private static final String WORKER = "while read -r task <ask; do eval \"$task\"; echo >answer; done";

    private final Lab lab;

    private JobBench(Lab lab) {
        this.lab = lab;
    }

    private static JobBench afterWarmUp(Lab lab) throws IOException, InterruptedException {
        RuntimeUsage.awaitWarmUp(lab);
        return new JobBench(lab);
    }

    static List<Measurement> pauses() throws IOException, InterruptedException {
        try (Lab lab = Lab.up("bench-job-pause", 3)) {
            JobBench bench = afterWarmUp(lab);
            return List.of(
                    bench.pause("one process", 1),
                    bench.pause("8 small processes", 8),
                    bench.pause("128 small processes", 128));
        }
    }

    private Measurement pause(String size, int processes) throws IOException {
        String id = id(start("n2", "of" + processes, processes));
        double[] millis = IntStream.range(0, SAMPLES)
                .mapToDouble(i -> move(lab, id, i % 2 == 0 ? "n3" : "n2"))
                .toArray();
        return Measurement.withoutBaseline("pause of a job of " + size, "ms", new Samples(millis));
    }

    static List<Measurement> files(NodeBenches nodes) throws IOException, InterruptedException {
        try (Lab lab = Lab.up("bench-job-files", 3)) {
            return afterWarmUp(lab).pausesWithFiles(nodes);
        }
    }

    static List<Measurement> measure(NodeBenches nodes) throws IOException, InterruptedException {
        try (Lab lab = Lab.up("bench-jobs", 3)) {
            JobBench bench = afterWarmUp(lab);
            List<Measurement> rows = new ArrayList<>(bench.speeds());
            rows.add(bench.drainOfLargeJobs(nodes));
            rows.add(bench.drain());
            return rows;
        }
    }

    /** Starts a worker with sleeping children. Returns its directory. */
    private Path start(String node, String name, int processes) throws IOException {
        Path directory = Files.createDirectory(lab.stateDirectory().resolve(name));
        lab.exec(
                        node,
                        "env",
                        "-C",
                        directory.toString(),
                        "sh",
                        "-c",
                        "mkfifo ask answer; fulcrum-run --name $0 -- bash -c \"$1\" >out 2>&1 &",
                        name,
                        WORKER)
                .requireSuccess();
        double unusedSeconds = seconds(directory, "sleep 1d & ".repeat(processes - 1));
        return directory;
    }

    private static double seconds(Path worker, String task) throws IOException {
        long start = System.nanoTime();
        Files.writeString(worker.resolve("ask"), task + "\n");
        String unusedAnswer = Files.readString(worker.resolve("answer"));
        return (System.nanoTime() - start) / 1e9;
    }

    private String id(Path worker) {
        JsonPrimitive name = new JsonPrimitive(String.valueOf(worker.getFileName()));
        return lab.json("n1", "jobs").getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(job -> name.equals(job.get("name")))
                .findFirst()
                .orElseThrow()
                .get("id")
                .getAsString();
    }

    /** Moves a job or a part, and returns its pause in milliseconds. */
    static double move(Lab lab, String id, String node) {
        return lab.json("n1", "migrate", "--job", id, node)
                .getAsJsonObject()
                .getAsJsonObject("result")
                .getAsJsonObject("cost")
                .get("frozenMillis")
                .getAsDouble();
    }

    private List<Measurement> speeds() throws IOException {
        Path unmoved = start("n2", "unmoved", 1);
        Path moved = start("n1", "moved", 1);
        double unusedPause = move(lab, id(moved), "n2");
        List<Measurement> rows = new ArrayList<>();
        for (Map.Entry<String, String> task : List.of(
                Map.entry("computing", "for ((i = 0; i < 25000; i++)); do :; done"),
                Map.entry("forking", "for i in {1..75}; do /bin/true; done"),
                Map.entry("reading files", "for i in {1..4000}; do read -r line </etc/passwd; done"))) {
            double[] values = new double[SPEED_SAMPLES];
            double[] baseline = new double[SPEED_SAMPLES];
            for (int i = 0; i < SPEED_SAMPLES; i++) {
                values[i] = seconds(moved, task.getValue());
                baseline[i] = seconds(unmoved, task.getValue());
            }
            rows.add(Measurement.withBaseline(
                    "job at a new home, " + task.getKey(), "s", values, "never moved", baseline));
        }
        return rows;
    }

    /** Moves two jobs from n2 to n3 and back, in turns. */
    static double[][] pausesInTurns(Lab lab, String id, String otherId) {
        double[] values = new double[SAMPLES];
        double[] baseline = new double[SAMPLES];
        for (int i = 0; i < SAMPLES; i++) {
            String node = i % 2 == 0 ? "n3" : "n2";
            values[i] = move(lab, id, node);
            baseline[i] = move(lab, otherId, node);
        }
        return new double[][] {values, baseline};
    }

    private List<Measurement> pausesWithFiles(NodeBenches nodes) throws IOException {
        String fill = "head -c " + LARGE_BYTES + " /dev/urandom >";
        List<Measurement> rows = new ArrayList<>();
        for (Map.Entry<String, String> place : List.of(
                Map.entry("a scratch file", fill + "/tmp/large"),
                Map.entry("/dev/shm", fill + "/dev/shm/large"),
                Map.entry("an open file in /dev/shm", "exec 5<>/dev/shm/large; " + fill + "&5"),
                Map.entry(
                        "a container",
                        "read -r < <(exec bwrap --cap-drop ALL --unshare-user --dev-bind / / perl -e '$m = 1; $m x= "
                                + LARGE_BYTES + "; $| = 1; print qq(\\n); sleep')"))) {
            Path worker = start("n2", "files" + rows.size(), 1);
            double unusedPause = move(lab, id(worker), "n3"); // so no file stays at the first home
            double unusedSeconds = seconds(worker, place.getValue());
            double[] values = new double[3];
            double[] baseline = new double[values.length];
            for (int i = 0; i < values.length; i++) {
                baseline[i] = LARGE_BYTES
                        / nodes.streamBytesPerSecond(STREAM_PORT + 10 * (rows.size() + 1) + i, LARGE_BYTES)
                        * 1e3;
                values[i] = move(lab, id(worker), i % 2 == 0 ? "n2" : "n3");
            }
            double unusedRemoval = seconds(worker, "rm -f /tmp/large /dev/shm/large");
            lab.fulcrum("n1", "kill", id(worker)).requireSuccess();
            rows.add(Measurement.withBaseline(
                    "pause of a job with 1 GiB in " + place.getKey(),
                    "ms",
                    values,
                    "one TCP stream into fresh memory",
                    baseline));
        }
        return rows;
    }

    private Measurement drainOfLargeJobs(NodeBenches nodes) throws IOException {
        double[] values = new double[3];
        double[] baseline = new double[values.length];
        for (int round = 0; round < values.length; round++) {
            baseline[round] = nodes.streamBytesPerSecond(STREAM_PORT + round, LARGE_JOBS * LARGE_BYTES) / 1e6;
            List<Path> workers = new ArrayList<>();
            for (int i = 0; i < LARGE_JOBS; i++) {
                workers.add(start("n1", "large" + round + "-" + i, 1));
                double unusedSeconds = seconds(
                        workers.getLast(),
                        "read -r < <(exec perl -e '$m = 1; $m x= " + LARGE_BYTES + "; close STDOUT; sleep')");
            }
            values[round] = LARGE_JOBS * LARGE_BYTES / 1e6 / drainSeconds();
            lab.fulcrum("n1", "undrain", "n1").requireSuccess();
            workers.forEach(worker -> lab.fulcrum("n1", "kill", id(worker)).requireSuccess());
        }
        return Measurement.withBaseline(
                "drain of 4 jobs with 1 GiB each", "MB/s", values, "one TCP stream into fresh memory", baseline);
    }

    private Measurement drain() throws IOException {
        List<Path> workers = new ArrayList<>();
        for (int i = 0; i < DRAINED_JOBS; i++) {
            workers.add(start("n1", "drained" + i, 4));
        }
        double seconds = drainSeconds();
        lab.off("n1");
        for (Path worker : workers) {
            lab.exec("n2", "env", "-C", worker.toString(), "sh", "-c", "echo >ask; cat answer")
                    .requireSuccess();
        }
        return Measurement.withoutBaseline("drain of 64 jobs with 4 small processes each", "s", new Samples(seconds));
    }

    private double drainSeconds() {
        long start = System.nanoTime();
        lab.exec("n1", TIMEOUT, "fulcrum", "drain", "n1", "--jobs", "--wait").requireSuccess();
        return (System.nanoTime() - start) / 1e9;
    }
}
