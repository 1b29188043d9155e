package org.fulcrum.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.bench.result.Samples;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeRuntime;

/** Measures what the proxy and the Prolog cost a batch job, beside the same Slurm without them. */
final class SlurmOverhead {
    private static final int ROUNDS = 12;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Prints its start in nanoseconds since 1970, and the nanoseconds for computing, pipes and 200 processes. */
    private static final String SCRIPT = "start=$(date +%s%N); head -c 1500M /dev/zero | md5sum >/dev/null;"
            + " for i in $(seq 200); do /bin/true; done; echo $start $(($(date +%s%N) - start))";

    /**
     * Slurm starts jobs at intervals of its own. So the delay counts from the time at which the controller logs the
     * start.
     */
    private static final String RUN = "cd /tmp; rm -f out; id=$(sbatch --parsable --wait -w n1 -o out --wrap \"$1\");"
            + " date +%s%N -d \"$(sed -n \"s/^.\\(.*\\)] sched.* JobId=$id Node.*/\\1/p\" \"$2\")\"; cat out";

    private final List<Double> startMillis = new ArrayList<>();
    private final List<Double> runMillis = new ArrayList<>();

    private SlurmOverhead() {}

    static List<Measurement> measure() throws IOException {
        SlurmOverhead with = new SlurmOverhead();
        SlurmOverhead without = new SlurmOverhead();
        try (Lab lab = Lab.upWithArguments("bench-slurm", "--slurm", "--nodes", "2")) {
            Path file = lab.stateDirectory().resolve("slurm/slurm.conf");
            String settings = Files.readString(file);
            NodeRuntime runtime = new NodeRuntime(lab, "n1");
            for (int round = 0; round < ROUNDS; round++) {
                Files.writeString(file, settings);
                with.run(lab);
                Files.writeString(file, settings.replaceAll("(?m)^(JobSubmitPlugins|Prolog)=.*$", ""));
                runtime.pause();
                without.run(lab);
                runtime.resume();
                runtime.awaitConnected("n2");
            }
        }
        double[] added = IntStream.range(0, ROUNDS)
                .mapToDouble(i -> with.startMillis.get(i) - without.startMillis.get(i))
                .toArray();
        return List.of(
                Measurement.withBaseline(
                        "run time of a batch job",
                        "ms",
                        values(with.runMillis),
                        "Slurm alone",
                        values(without.runMillis)),
                Measurement.withBaseline(
                        "from the allocation to the script's first line",
                        "ms",
                        values(with.startMillis),
                        "Slurm alone",
                        values(without.startMillis)),
                Measurement.withoutBaseline("added delay of the start", "ms", new Samples(added)));
    }

    private static double[] values(List<Double> list) {
        return Measurement.values(list, Double::doubleValue);
    }

    private void run(Lab lab) {
        lab.exec("n1", TIMEOUT, "sh", "-c", "scontrol reconfigure && sleep 2").requireSuccess();
        String log = lab.stateDirectory().resolve("n2/slurmctld.log").toString();
        long[] nanos = Stream.of(lab.exec("n1", TIMEOUT, "sh", "-c", RUN, "sh", SCRIPT, log)
                        .requireSuccess()
                        .strip()
                        .split("\\s+"))
                .mapToLong(Long::parseLong)
                .toArray();
        startMillis.add((nanos[1] - nanos[0]) / 1e6);
        runMillis.add(nanos[2] / 1e6);
    }
}
