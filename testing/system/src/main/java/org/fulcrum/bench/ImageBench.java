package org.fulcrum.bench;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.fulcrum.bench.criu.CriuRun;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.runtime.linux.proc.KernelText;
import org.fulcrum.runtime.linux.sys.KernelFiles;

/** Measures the images of jobs: in the checkpoint directory, and with pages that a fork has shared. */
final class ImageBench {
    private static final int SAMPLES = 5;
    private static final long BYTES = 1L << 30;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** Fills 1 GiB, starts a number of workers, and then closes its output. */
    private static final String JOB = """
            import os, sys, time
            table = os.urandom(1 << 20) * 1024
            all(os.fork() for _ in range(int(sys.argv[1])))
            os.dup2(0, 1); time.sleep(9999)
            """;

    /** Prints the seconds in which it reads a file that is not cached. */
    private static final String READER = """
            import mmap, os, sys, time
            file = open(sys.argv[1], 'rb', 0); os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
            start = time.monotonic()
            file.readinto(mmap.mmap(-1, 1 << 30, mmap.MAP_PRIVATE))
            print(time.monotonic() - start)
            """;

    private final Lab lab;

    private ImageBench(Lab lab) {
        this.lab = lab;
    }

    static List<Measurement> measure() throws IOException, InterruptedException {
        try (Lab lab = Lab.up("bench-images", 2)) {
            RuntimeUsage.awaitWarmUp(lab);
            ImageBench bench = new ImageBench(lab);
            return Stream.concat(bench.hibernation().stream(), bench.pool().stream())
                    .toList();
        }
    }

    private String start(int workers) {
        lab.exec(
                        "n1",
                        TIMEOUT,
                        "sh",
                        "-c",
                        "cd /; setsid -f fulcrum-run -- /usr/bin/python3 -c \"$0\" $1 <>/dev/null 2>/dev/null",
                        JOB,
                        Integer.toString(workers))
                .requireSuccess();
        return running().get("id").getAsString();
    }

    private JsonObject running() {
        return lab.json("n1", "jobs", "--state", "running")
                .getAsJsonArray()
                .get(0)
                .getAsJsonObject();
    }

    private static double seconds(Supplier<Lab.CommandResult> command) {
        long start = System.nanoTime();
        command.get().requireSuccess();
        return (System.nanoTime() - start) / 1e9;
    }

    private List<Measurement> hibernation() throws IOException {
        String id = start(0);
        Path store = lab.stateDirectory().resolve("checkpoints");
        Path plain = store.resolve("plain");
        double[][] times = new double[4][SAMPLES];
        List<CriuRun> criu = new ArrayList<>();
        for (int i = 0; i < SAMPLES; i++) {
            times[0][i] = seconds(() -> lab.fulcrum("n1", "hibernate", id));
            times[1][i] = seconds(() -> lab.exec(
                    "n1",
                    TIMEOUT,
                    "dd",
                    "if=/dev/zero",
                    "of=" + plain,
                    "bs=1M",
                    "count=" + (BYTES >> 20),
                    "conv=fsync"));
            times[3][i] = Double.parseDouble(lab.exec("n1", TIMEOUT, "/usr/bin/python3", "-c", READER, plain.toString())
                    .requireSuccess());
            Files.delete(plain);
            times[2][i] = seconds(() -> lab.fulcrum("n1", "resume", id, "n1"));
            // The removal of the image must not slow down the next sample.
            lab.exec("n1", TIMEOUT, "sh", "-c", "while [ -e $0/*/j-* ]; do sleep 0.1; done; sync", store.toString())
                    .requireSuccess();
            criu.add(CriuRun.measure(lab.stateDirectory()));
        }
        lab.fulcrum("n1", "kill", id).requireSuccess();
        int unusedStatus = lab.fulcrum("n1", "wait", id).status();
        return List.of(
                Measurement.withBaseline("hibernation of 1 GiB", "s", times[0], "dd with fsync", times[1]),
                Measurement.withBaseline(
                        "resume of 1 GiB", "s", times[2], "reading it into fresh memory, uncached", times[3]),
                Measurement.withBaseline(
                        "hibernation beside CRIU",
                        "s",
                        times[0],
                        CriuRun.NAME,
                        Measurement.values(criu, CriuRun::writeSeconds)),
                Measurement.withBaseline(
                        "resume beside CRIU",
                        "s",
                        times[2],
                        CriuRun.NAME,
                        Measurement.values(criu, CriuRun::restoreSeconds)));
    }

    /** Returns the memory of the job's processes. A shared page counts once. */
    private double megabytes() {
        JsonObject job = running();
        LabNode home = LabNode.of(lab, job.get("home").getAsString());
        return job.getAsJsonArray("processes").asList().stream()
                        .map(process ->
                                home.file("/proc/" + process.getAsJsonObject().get("pid") + "/smaps_rollup"))
                        .mapToLong(sizes -> KernelText.sizeBytes(KernelFiles.read(sizes), "Pss_Anon:")
                                .orElseThrow())
                        .sum()
                / 1e6;
    }

    private List<Measurement> pool() {
        String id = start(8);
        double[] before = {megabytes()};
        double[] sent = {
            lab.json("n1", "migrate", "--job", id, "n2")
                            .getAsJsonObject()
                            .getAsJsonObject("result")
                            .getAsJsonObject("cost")
                            .get("bytes")
                            .getAsDouble()
                    / 1e6
        };
        double[] after = {megabytes()};
        return List.of(
                Measurement.withBaseline("pool of 8 workers on 1 GiB, sent", "MB", sent, "its memory before", before),
                Measurement.withBaseline(
                        "pool of 8 workers on 1 GiB, memory afterwards", "MB", after, "its memory before", before));
    }
}
