package org.fulcrum.lab.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.fulcrum.lab.Lab;
import org.fulcrum.testing.MeasuresLoad;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Starts a lab with Slurm inside a virtual machine that has only cgroup v2. */
@SecondTier
@Tag("lab")
@Tag("runtime.slurm")
@MeasuresLoad
class SlurmOnCgroupV2Test {
    /** On a slow or busy host, the emulated machine needs more than 20 minutes. */
    private static final Duration TIMEOUT = Duration.ofMinutes(60);

    /** The machine copies the lab's logs to {@code logs}, so that a run that hangs leaves them too. */
    private static String script(Path repository, Path logs, Path program) {
        return """
            set -eu
            (while sleep 20; do cd /var/lib/fulcrum-lab/lab && cp --parents job/* */*.log %s || :; done) 2>/dev/null &
            export FULCRUM_JAVA_HOME=%s FULCRUM_LAB_WARM_UP=no FULCRUM_LAB_SLOWDOWN=5
            lab=%s/testing/lab/lab.sh
            $lab up --slurm --no-accounting --nodes 2 2>/tmp/up || { cat /tmp/up; tail /var/log/fulcrum-lab/lab/*/*.log; exit 1; }
            install -d -m 777 /var/lib/fulcrum-lab/lab/job
            cd /var/lib/fulcrum-lab/lab/job
            install -m 755 %s numa
            echo 0 >/proc/sys/kernel/numa_balancing
            $lab exec n2 -- sh -exc '
              await_layout() { timeout 120 sh -c "until grep -sx \\"$1\\" layout; do sleep 1; done" || cat layout; }
              setpriv --reuid=nobody --regid=nogroup --clear-groups sbatch -Q -w n1 --mem 100 -o out -e err \\
                --wrap "echo begins; ./numa; hostname"
              # This job takes the CPU of the first NUMA node on n2.
              FULCRUM_PROXY=off sbatch -Q -w n2 --mem 10 -o filler --wrap "echo runs; exec sleep 3600"
              until [ -s layout -a -s filler ]; do sleep 1; done
              await_layout "prefer:0 bind:1 1 0 1"
              # A listing leaves out a node that the emulation has slowed down for some seconds.
              timeout 300 sh -c "until fulcrum jobs | grep -q slurm/1; do sleep 1; done"
              fulcrum migrate --job slurm/1 n2 >&2
              await_layout "prefer:1 bind:0 0 1 0"
              scancel 2
              cat /sys/fs/cgroup/system.slice/n2_slurmstepd.scope/job_1/memory.max
              scontrol update NodeName=n1 State=DRAIN Reason=full
              fulcrum drain n2 --jobs --hibernate --wait >&2
              scontrol update NodeName=n1 State=RESUME
              until [ "$(squeue -h -o %%T)" = RUNNING ]; do sleep 1; done
              await_layout "prefer:0 bind:1 1 0 1"
              touch go
              while squeue -h 2>&1 | grep -q .; do sleep 1; done
              cat out' 2>commands || { cat commands err; tail -n 30 /var/lib/fulcrum-lab/lab/*/*.log; exit 1; }
            $lab down 2>/dev/null
            find /sys/fs/cgroup -name '*slurm*'
            """.formatted(logs, System.getProperty("java.home"), repository, program);
    }

    /** The first lab after a build creates these caches, which is far slower in the emulated machine. */
    private static void createStartupCaches(Path repository) throws IOException {
        Process training = new ProcessBuilder(
                        repository.resolve("packaging/train.sh").toString(),
                        System.getProperty("java.home") + "/bin/java",
                        repository.resolve("runtime/target/fulcrum-runtime.jar").toString())
                .start();
        Lab.awaitResult(training, TIMEOUT).requireSuccess();
    }

    private static Path compile(Path directory) throws IOException {
        Path source = directory.resolve("numa.c");
        Path program = directory.resolve("numa");
        try (InputStream text = Objects.requireNonNull(SlurmOnCgroupV2Test.class.getResourceAsStream("numa.c"))) {
            Files.copy(text, source);
        }
        Lab.awaitResult(new ProcessBuilder("gcc", "-O1", "-o", program.toString(), source.toString()).start(), TIMEOUT)
                .requireSuccess();
        return program;
    }

    @Test
    void jobMovesAndHibernatesWithItsLimitAndItsNumaLayout() throws IOException {
        Path repository = Path.of(System.getProperty("fulcrum.test.repository", ""));
        String machine = repository.resolve("testing/lab/vm.sh").toString();
        createStartupCaches(repository);
        Path directory = Files.createTempDirectory(Path.of("/var/tmp"), "fulcrum-cgroup2");
        try {
            Path logs = Files.createDirectories(repository.resolve("target/lab-logs/cgroup-v2"));
            Files.writeString(directory.resolve("script"), script(repository, logs, compile(directory)));
            Process run = new ProcessBuilder(
                            "unshare",
                            "--pid",
                            "--fork",
                            "--kill-child",
                            "sh",
                            "-ec",
                            "{ \"$0\" prepare; \"${0%/*}/slurm-root.sh\"; } >&2; exec \"$0\" run \"$1\"",
                            machine,
                            directory.toString())
                    .start();
            assertEquals(
                    "prefer:0 bind:1 1 0 1\nprefer:1 bind:0 0 1 0\n" + (100 << 20)
                            + "\nprefer:0 bind:1 1 0 1\nbegins\nn1\n",
                    Lab.awaitResult(run, TIMEOUT).requireSuccess());
        } finally {
            Lab.awaitResult(new ProcessBuilder("rm", "-r", directory.toString()).start(), TIMEOUT)
                    .requireSuccess();
        }
    }
}
