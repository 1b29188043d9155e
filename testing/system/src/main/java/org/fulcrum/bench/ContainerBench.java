package org.fulcrum.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.bench.result.Samples;
import org.fulcrum.lab.Apptainer;
import org.fulcrum.lab.Lab;

/** Measures a job with 1 GiB in a container of Apptainer, beside the same program without one. */
final class ContainerBench {
    private static final int SAMPLES = 7;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String CONTAINER = "apptainer exec $IMAGES/image.sif ";

    /** Changes each tenth page when the file "change" appears. */
    private static final String PROGRAM = """
        perl -e '$m = 1; $m x= 1 << 30; open ID, q(>id); print ID $ENV{FULCRUM_JOB}; close ID;
        for (;; select $a, $a, $a, 0.05) { -e q(change) or next; vec($m, $_ * 40960, 8)++ for 0 .. 26213; unlink q(change) }'\
        """;

    /** Prints the microseconds from the start of Apptainer's FUSE server until it has served a first byte. */
    private static final String MOUNT = """
        export offset=$(grep -abom1 hsqs $IMAGES/image.sif | head -1 | cut -d: -f1); mkdir -p mount
        unshare --map-root-user --mount bash -ec 'start=${EPOCHREALTIME/[.,]}
        squashfuse_ll -o offset=$offset $IMAGES/image.sif mount; read -rn 1 <mount/opt/numbers
        echo $((${EPOCHREALTIME/[.,]} - start)); umount mount'
        """;

    private static final double CHANGED_MEGABYTES = 26_214 * 4096 / 1e6;

    private final Lab lab;

    private record Started(Path directory, String id) {}

    private ContainerBench(Lab lab) {
        this.lab = lab;
    }

    static List<Measurement> measure() throws IOException, InterruptedException {
        try (Lab lab = Lab.up("bench-containers", 3)) {
            Apptainer.installIn(lab);
            RuntimeUsage.awaitWarmUp(lab);
            ContainerBench bench = new ContainerBench(lab);
            List<Measurement> rows = new ArrayList<>(bench.pauses());
            rows.add(bench.increment());
            return rows;
        }
    }

    private String asUser(Path directory, String script) {
        return lab.exec(
                        "n2",
                        TIMEOUT,
                        "setpriv",
                        "--reuid=nobody",
                        "--regid=nogroup",
                        "--clear-groups",
                        "env",
                        "-C",
                        directory.toString(),
                        "bash",
                        "-c",
                        Apptainer.SETUP + script)
                .requireSuccess();
    }

    private Started start(String options, String prefix) throws IOException {
        Path directory = Files.setPosixFilePermissions(
                Files.createTempDirectory(lab.stateDirectory(), "job"), PosixFilePermissions.fromString("rwxrwxrwx"));
        return new Started(
                directory,
                asUser(
                        directory,
                        "setsid -f fulcrum run --home here " + options + " -- " + prefix + PROGRAM
                                + " </dev/null >out 2>&1; until [ -s id ]; do sleep 0.1; done; cat id"));
    }

    private List<Measurement> pauses() throws IOException {
        List<Started> jobs = List.of(start("", CONTAINER), start("", ""));
        double[][] millis = JobBench.pausesInTurns(lab, jobs.getFirst().id, jobs.getLast().id);
        jobs.forEach(job -> lab.fulcrum("n1", "kill", job.id).requireSuccess());
        Samples mounts = new Samples(IntStream.range(0, SAMPLES)
                .mapToDouble(_ ->
                        Long.parseLong(asUser(jobs.getFirst().directory, MOUNT).strip()) / 1e3)
                .toArray());
        double[] withoutMount =
                DoubleStream.of(millis[0]).map(pause -> pause - mounts.median()).toArray();
        String baseline = "without the container";
        return List.of(
                Measurement.withBaseline(
                        "pause of a job with 1 GiB in Apptainer", "ms", millis[0], baseline, millis[1]),
                Measurement.withoutBaseline("one mount of the image", "ms", mounts),
                Measurement.withBaseline(
                        "pause in Apptainer, less one mount", "ms", withoutMount, baseline, millis[1]));
    }

    private Measurement increment() throws IOException {
        Started job = start("--protect 1h", CONTAINER);
        double unusedFirst = ProtectBench.checkpoint(lab, job.id);
        double[][] megabytes = new double[2][SAMPLES];
        for (int i = 0; i < SAMPLES; i++) {
            asUser(job.directory, "touch change; while [ -e change ]; do sleep 0.1; done");
            megabytes[0][i] = ProtectBench.checkpoint(lab, job.id);
            megabytes[1][i] = CHANGED_MEGABYTES;
        }
        return Measurement.withBaseline(
                "later checkpoint of a job in Apptainer", "MB", megabytes[0], "the changed pages", megabytes[1]);
    }
}
