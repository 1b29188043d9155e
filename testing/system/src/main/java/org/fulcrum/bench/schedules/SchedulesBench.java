package org.fulcrum.bench.schedules;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.bench.result.Samples;
import org.fulcrum.lab.Lab;

/** Measures defragmentation and a timeout in a lab with Slurm. */
public final class SchedulesBench {
    private static final Duration TIMEOUT = Duration.ofMinutes(20);

    /**
     * Each of four nodes keeps one small job, and two jobs need a whole node. The small jobs sleep in 1,500 steps of
     * 0.2 s, because all nodes share the machine's CPUs. So their run time shows only the pauses. Prints the mean wait
     * of the two jobs, the longest run time of a small job, and the number of migrations.
     */
    private static final String MIX = """
        cat >small.py <<'END'
        import time
        memory, start = bytearray(b'x') * (100 << 20), time.time()
        for _ in range(1500): time.sleep(0.2)
        print(time.time() - start)
        END
        idle() { sinfo -h -p all -o %C | cut -d/ -f2; }
        sbatch -Q --array 1-$(idle) -J small -t 300 --mem 200 -o %a.out -e %a.err --wrap 'exec /usr/bin/python3 small.py'
        until [ $(idle) = 0 ]; do sleep 0.5; done
        squeue -h -o '%N %i' | awk 'seen[$1]++ {print $2}' | xargs scancel
        submitted=$(date +%s.%N)
        for i in 1 2; do sbatch -Q --exclusive -t 60 -o wide$i --wrap 'date +%s.%N; sleep 120'; done
        while squeue -h | grep -q .; do sleep 1; done
        cat wide? | awk -v t=$submitted '{sum += $1 - t} END {print sum / NR}'
        cat *.out | sort -n | tail -n 1
        cat *.err | grep -c 'has continued' || true
        """;

    /** A job numbers its steps, times out, and continues. Prints how many steps are missing or repeated. */
    private static final String TIMEOUT_RUN = """
        id=$(FULCRUM_TIMEOUT=store sbatch --parsable -t 1 -o out -e err --wrap 'for i in $(seq 500); do echo $i; sleep 0.2; done')
        until [ "$(squeue -h -t all -o %T -j $id)" = TIMEOUT ]; do sleep 1; done
        fulcrum resume slurm/$id --time 10 >/dev/null || exit
        while squeue -h | grep -q .; do sleep 1; done
        seq 500 | diff - out | grep -c '^[<>]' || true
        """;

    private SchedulesBench() {}

    /** Runs the benchmark. */
    public static List<Measurement> measure() throws IOException {
        try (Lab lab = Lab.upWithArguments("bench-schedules", "--slurm", "--nodes", "4")) {
            double[] without = run(lab, MIX);
            for (String node : lab.nodes()) {
                Files.writeString(
                        lab.stateDirectory().resolve(node + "/node.properties"),
                        "slurm.defragment=on\nslurm.defragment.wait=10\n",
                        StandardOpenOption.APPEND);
                lab.fulcrum(node, "reload").requireSuccess();
            }
            double[] with = run(lab, MIX);
            return List.of(
                    compare("wait of the whole-node jobs", with[0], without[0]),
                    compare("run time of the jobs that make room", with[1], without[1]),
                    Measurement.withoutBaseline("migrations that make room", "", new Samples(new double[] {with[2]})),
                    Measurement.withoutBaseline(
                            "steps that a timeout loses or repeats", "", new Samples(run(lab, TIMEOUT_RUN))));
        }
    }

    private static Measurement compare(String name, double seconds, double baseline) {
        return Measurement.withBaseline(name, "s", new double[] {seconds}, "Slurm alone", new double[] {baseline});
    }

    private static double[] run(Lab lab, String script) throws IOException {
        Path directory = Files.createTempDirectory(lab.stateDirectory(), "jobs");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        return Stream.of(lab.exec(
                                "n4",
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
                                script)
                        .requireSuccess()
                        .strip()
                        .split("\\s+"))
                .mapToDouble(Double::parseDouble)
                .toArray();
    }
}
