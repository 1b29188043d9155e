package org.fulcrum.lab.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Waits;

/**
 * A site with licences, a TMPDIR per job and an Epilog, and a queue that fills its cluster. The jobs take long until
 * {@link #finishAndCheck}. Each job checks its scratch file, and that no other job has its licence or its turn.
 */
final class BusyQueue implements Closeable {
    private static final Duration END_TIMEOUT = Duration.ofMinutes(6);

    private static final String JOB = """
            #!/bin/bash -eu
            #SBATCH --time=30 --mem=150M --output=%j.out --error=%j.err
            echo begins $SLURM_JOB_ID
            [ -z "${1:-}" ] || mkdir "only-one-$1"
            seq 20000 >$TMPDIR/data
            steps=$((20 + SLURM_JOB_ID * 7 % 40))
            if [ $((SLURM_JOB_ID % 8)) = 0 ]; then
              /usr/bin/python3 -c 'import multiprocessing as m, os, sys, time
            table = bytes(range(256)) * 40000
            def work(i): time.sleep(1); return table[i]
            with m.Pool(2) as pool:
                for step in range(int(sys.argv[1])):
                    if os.path.exists("hurry"): break
                    assert pool.map(work, [step, 255]) == [step, 255]' $steps
            else
              for _ in $(seq $steps); do [ ! -e hurry ] || break; sleep 1; done
            fi
            while [ -e hold ] && [ ! -e hurry ]; do sleep 1; done
            seq 20000 | cmp - $TMPDIR/data
            [ -z "${1:-}" ] || rmdir "only-one-$1"
            echo ends $SLURM_JOB_ID
            """;

    private final Lab lab;
    private final int count;
    private final Path directory;
    private final Path settings;
    private final String settingsBefore;

    /** Returns when all processors are allocated. {@code count} is a multiple of 10. */
    BusyQueue(Lab lab, int count) throws IOException {
        this.lab = lab;
        this.count = count;
        directory = Files.createTempDirectory(lab.stateDirectory(), "queue");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        settings = lab.stateDirectory().resolve("slurm/slurm.conf");
        settingsBefore = Files.readString(settings);
        Files.writeString(directory.resolve("job.sh"), JOB);
        Files.writeString(
                settings,
                settingsBefore
                        + String.join(
                                "\n",
                                "Licenses=solver:1",
                                "SchedulerParameters=batch_sched_delay=0",
                                "Prolog="
                                        + script(
                                                "prolog", "install -d -o $SLURM_JOB_UID -m 700 /tmp/job.$SLURM_JOB_ID"),
                                "TaskProlog=" + script("task", "echo export TMPDIR=/tmp/job.$SLURM_JOB_ID"),
                                "Epilog="
                                        + script(
                                                "epilog",
                                                lab.stateDirectory()
                                                        + "/bin/fulcrum-slurm leaving && exit 0\nrm -rf /tmp/job.$SLURM_JOB_ID"),
                                ""));
        int tenth = count / 10;
        BatchJob.shell(lab, "n1", """
                scontrol reconfigure; sleep 2; cd %s
                submit() { setpriv --reuid=nobody --regid=nogroup --clear-groups sbatch --parsable "$@"; }
                submit --array 1-%d%%1 -J turn job.sh array
                for i in $(seq %d); do submit -L solver -J licence job.sh licence; done
                for i in $(seq %d); do submit -d afterok:$(submit -J first job.sh) job.sh; done
                submit --array 1-%d%%6 job.sh
                submit --array 1-%d job.sh
                until [ "$(sinfo -h -o %%C | cut -d/ -f2)" = 0 ]; do sleep 0.5; done; sleep 2
                """.formatted(directory, tenth, tenth, tenth, 3 * tenth, 3 * tenth));
    }

    private Path script(String name, String text) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(directory.resolve(name), "#!/bin/sh\nPATH=/usr/bin\n" + text + "\n"),
                PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** Lets no job end before {@link #finishAndCheck}. */
    void holdJobs() throws IOException {
        Files.createFile(directory.resolve("hold"));
    }

    /** Returns the output of a command on n1; empty if that node or the controller is off. */
    String ask(String script) {
        return lab.exec("n1", BatchJob.TIMEOUT, "sh", "-c", script).text().strip();
    }

    private List<Path> files(String suffix) {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean isEmpty() {
        return ask("squeue -h && echo empty").equals("empty");
    }

    /** Returns how often a job has continued in a new allocation. */
    long handovers() {
        return Long.parseLong(ask("cat " + directory + "/*.err | grep -c 'the job has continued'"));
    }

    /**
     * Lets all jobs end soon, and checks that each has run once, under its id, and has left no scratch file. Jobs that
     * were cancelled need not have ended.
     */
    void finishAndCheck(Set<String> cancelled) throws IOException {
        Files.writeString(directory.resolve("hurry"), "");
        Waits.until(
                "the queue is empty", END_TIMEOUT, this::isEmpty, () -> ask("squeue; fulcrum jobs | grep -v ended"));
        assertEquals(count, files(".out").size());
        for (Path output : files(".out")) {
            String id = output.getFileName().toString().replace(".out", "");
            String whole = "begins " + id + "\nends " + id + "\n";
            String text = Files.readString(output);
            assertTrue(
                    cancelled.contains(id) ? whole.startsWith(text) : whole.equals(text),
                    () -> id + ": " + text + ask("cat " + directory + "/" + id + ".err"));
        }
        for (String node : ask("sinfo -h -N -o %N").split("\n")) {
            Supplier<String> scratch =
                    () -> BatchJob.shell(lab, node, "find /tmp /dev/shm -user nobody 2>/dev/null || true");
            Waits.until(
                    "the scratch files on " + node + " are removed",
                    BatchJob.TIMEOUT,
                    () -> scratch.get().isEmpty(),
                    scratch::get);
        }
    }

    @Override
    public void close() throws IOException {
        Files.writeString(settings, settingsBefore);
        String unusedOutput =
                ask("scancel --user nobody; while squeue -h | grep -q .; do sleep 0.5; done; scontrol reconfigure");
    }
}
