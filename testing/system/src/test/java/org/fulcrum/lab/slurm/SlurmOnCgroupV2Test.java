package org.fulcrum.lab.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
    private static String script(Path repository, Path logs) {
        return """
            set -eu
            (while sleep 20; do cd /var/lib/fulcrum-lab/lab && cp --parents job/* */*.log %s || :; done) 2>/dev/null &
            export FULCRUM_JAVA_HOME=%s FULCRUM_LAB_WARM_UP=no FULCRUM_LAB_SLOWDOWN=5
            lab=%s/testing/lab/lab.sh
            $lab up --slurm --no-accounting --nodes 2 2>/tmp/up || { cat /tmp/up; tail /var/log/fulcrum-lab/lab/*/*.log; exit 1; }
            install -d -m 777 /var/lib/fulcrum-lab/lab/job
            cd /var/lib/fulcrum-lab/lab/job
            $lab exec n2 -- sh -exc '
              setpriv --reuid=nobody --regid=nogroup --clear-groups sbatch -Q -w n1 --mem 100 -o out -e err \\
                --wrap "echo begins; until [ -e go ]; do sleep 1; done; hostname"
              until [ -s out ]; do sleep 1; done
              # A listing leaves out a node that the emulation has slowed down for some seconds.
              timeout 300 sh -c "until fulcrum jobs | grep -q slurm/1; do sleep 1; done"
              fulcrum migrate --job slurm/1 n2 >&2
              cat /sys/fs/cgroup/system.slice/n2_slurmstepd.scope/job_1/memory.max
              scontrol update NodeName=n1 State=DRAIN Reason=full
              fulcrum drain n2 --jobs --hibernate --wait >&2
              scontrol update NodeName=n1 State=RESUME
              touch go
              while squeue -h 2>&1 | grep -q .; do sleep 1; done
              cat out' 2>commands || { cat commands err; tail -n 30 /var/lib/fulcrum-lab/lab/*/*.log; exit 1; }
            $lab down 2>/dev/null
            find /sys/fs/cgroup -name '*slurm*'
            """.formatted(logs, System.getProperty("java.home"), repository);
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

    @Test
    void jobMovesAndHibernatesWithinItsLimit() throws IOException {
        Path repository = Path.of(System.getProperty("fulcrum.test.repository", ""));
        String machine = repository.resolve("testing/lab/vm.sh").toString();
        createStartupCaches(repository);
        Path directory = Files.createTempDirectory(Path.of("/var/tmp"), "fulcrum-cgroup2");
        try {
            Path logs = Files.createDirectories(repository.resolve("target/lab-logs/cgroup-v2"));
            Files.writeString(directory.resolve("script"), script(repository, logs));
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
                    (100 << 20) + "\nbegins\nn1\n",
                    Lab.awaitResult(run, TIMEOUT).requireSuccess());
        } finally {
            Lab.awaitResult(new ProcessBuilder("rm", "-r", directory.toString()).start(), TIMEOUT)
                    .requireSuccess();
        }
    }
}
