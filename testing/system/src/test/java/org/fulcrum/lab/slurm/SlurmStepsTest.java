package org.fulcrum.lab.slurm;

import static org.fulcrum.lab.slurm.BatchJob.PAUSE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the steps and commands in a job network work as without the network. */
@Tag("runtime.job")
@Tag("native-btl.inner-slurm")
@SecondTier
class SlurmStepsTest extends SlurmSite {
    private static final String WITH_NETWORK = "--export=ALL,FULCRUM_NETWORK=on ";
    private static final String TWO_NODES = WITH_NETWORK + "-w n1,n2 -N2 -n2 ";

    /** Prints the CPUs of a process. */
    private static final String CPUS = "grep Cpus_allowed_list /proc/self/status | cut -f2";

    SlurmStepsTest() {
        super("t-slurm-steps", "--nodes", "3");
    }

    /** Returns a command whose tasks run some commands before and after the job's {@link BatchJob#resume}. */
    private static String pausingStep(String options, String commands) {
        return "srun " + options + " bash -c '" + commands
                + "; touch ready$SLURM_PROCID; until [ -e go ]; do sleep 0.1; done; "
                + commands + "' & until [ $(ls ready[0-9]* 2>/dev/null | wc -l) = $SLURM_NTASKS ]; do sleep 0.1; done; "
                + "touch ready; wait $!; ";
    }

    private static void finish(BatchJob job) throws IOException {
        job.resume();
        job.awaitFields("COMPLETED", "State");
    }

    private void migrate(BatchJob job, String part, String node) {
        run("fulcrum migrate --job " + job.name() + "/" + part + " " + node);
    }

    @Test
    void filesAreBroadcastBeforeAndAfterAMigration() throws IOException {
        String copy = "sbcast -f job.sh /tmp/copy && srun sh -c 'cmp job.sh /tmp/copy && rm /tmp/copy' && "
                + "srun --bcast=/tmp/program$SLURM_JOB_ID /bin/sh -c 'echo $0; rm $0' && ";
        try (BatchJob job = new BatchJob(lab, TWO_NODES, copy + "{ " + PAUSE + "} && " + copy + "true")) {
            migrate(job, "n2", "n3");
            finish(job);
            assertEquals(
                    4,
                    job.text("out")
                            .lines()
                            .filter(line -> line.startsWith("/tmp/program"))
                            .count());
        }
    }

    /** The controller runs on n3, so the second job has a part with the controller's address. */
    @ParameterizedTest
    @ValueSource(strings = {"n2", "n3"})
    void commandsOfTasksReachTheSiteBeforeAndAfterAMigration(String second) throws IOException {
        assertTrue(Files.exists(Path.of("/usr/bin/pasta")), "requires the package passt; test --all installs it");
        String commands = "squeue -h -j $SLURM_JOB_ID -o %l; sbatch -Q -o /dev/null --wrap \"echo child >>children\"";
        try (BatchJob job = new BatchJob(
                lab, WITH_NETWORK + "-t 600 -N2 -n2 -w n1," + second, pausingStep("", commands) + commands)) {
            awaitOutput(job.id(), "n3", "squeue -h -o %A");
            migrate(job, second, second.equals("n2") ? "n3" : "n2");
            finish(job);
            awaitOutput("5", "n3", "wc -l <" + job.file("children"));
            assertEquals(
                    5,
                    job.text("out")
                            .lines()
                            .filter(line -> line.matches("(9:5\\d|10:00):\\d\\d"))
                            .count());
        }
    }

    @Test
    void innerSlurmRefusesJobsAndCancelsSingleSteps() throws IOException {
        String script =
                "srun sh -c 'touch step$SLURM_PROCID; exec sleep 600' & until [ -e step0 -a -e step1 ]; do sleep 0.1; done; "
                        + "scancel $SLURM_JOB_ID.0; wait $!; echo $?; "
                        + "SLURM_CONF=$FULCRUM_SLURM_DIRECTORY/slurm.conf sbatch --wrap true; echo $?; "
                        + PAUSE + "srun echo alive";
        try (BatchJob job = new BatchJob(lab, TWO_NODES, script)) {
            finish(job);
            assertEquals("137\n1\nalive\nalive", job.text("out"));
        }
    }

    @Test
    void taskPrologOfTheSiteRunsWithTheSettingsOfTheSite() throws IOException {
        Path prolog = Files.writeString(
                lab.stateDirectory().resolve("slurm/task"), "#!/bin/sh\necho export SEEN=$SLURM_CONF\n");
        Files.setPosixFilePermissions(prolog, PosixFilePermissions.fromString("rwxr-xr-x"));
        try (Closeable _ = configure("TaskProlog=" + prolog);
                BatchJob job = new BatchJob(
                        lab, WITH_NETWORK, "srun --export=NONE /usr/bin/printenv SEEN SLURM_CONF; " + PAUSE)) {
            finish(job);
            String settings = prolog.resolveSibling("slurm.conf").toString();
            assertEquals(settings + "\n" + settings, job.text("out"));
        }
    }

    @Test
    void psListsTheTasksOfAllPartsAlsoAfterAMigration() throws IOException {
        String script = pausingStep("", ":") + "srun sh -c 'until [ -e stop ]; do sleep 0.1; done; : later'";
        try (BatchJob job = new BatchJob(lab, TWO_NODES, script)) {
            awaitOutput("2", "n3", "fulcrum ps -A -o command | grep -c '^[^ ]*bash -c'");
            migrate(job, "n2", "n3");
            job.resume();
            awaitOutput("2", "n3", "fulcrum ps -A -o command | grep -c '^[^ ]*/sh -c until'");
        }
    }

    @Test
    void tasksStayBoundInAMigration() throws IOException {
        String task = "echo $SLURM_PROCID:$(" + CPUS + ")";
        String script = pausingStep("--cpu-bind=threads", task) + "srun --cpu-bind=threads bash -c '" + task + "'";
        try (BatchJob job = new BatchJob(lab, WITH_NETWORK + "-N1 -n2", script)) {
            job.migrate("n2").requireSuccess();
            finish(job);
            List<String> lines = job.text("out").lines().toList();
            List<String> cpus =
                    lines.stream().distinct().map(line -> line.substring(2)).toList();
            assertEquals(List.of(6, 2), List.of(lines.size(), cpus.size()), lines::toString);
            assertEquals(
                    2,
                    cpus.stream().distinct().filter(cpu -> cpu.matches("\\d+")).count(),
                    lines::toString);
        }
    }

    @Test
    void stepsUseTheCpusOfTheNewAllocation() throws IOException {
        String script =
                CPUS + "; " + pausingStep("--cpu-bind=cores", CPUS) + "srun --cpu-bind=cores " + CPUS + "; " + CPUS;
        try (BatchJob job = new BatchJob(lab, WITH_NETWORK + "-n1", script)) {
            job.submit("-w n2 -J filler -o /dev/null --wrap 'touch filled; exec sleep 600'");
            job.await("filled");
            job.migrate("n2").requireSuccess();
            finish(job);
            List<String> lines = job.text("out").lines().toList();
            String before = lines.getFirst();
            String after = lines.getLast();
            assertFalse(before.equals(after), after);
            assertEquals(List.of(before, before, after, after, after), lines);
        }
    }

    @Test
    void jobWithUnequalSharesMigratesAndKeepsItsTasksPerNode() throws IOException {
        String task = "echo $SLURMD_NODENAME";
        try (BatchJob job = new BatchJob(
                lab,
                WITH_NETWORK + "-w n1,n2 -N2 -n $((1 + $(nproc)))",
                pausingStep("", ":") + "srun bash -c '" + task + "'")) {
            assertEquals("", job.text("err").replaceAll(".*install pasta.*", ""));
            migrate(job, "n1", "n3");
            assertEquals(run("echo $((2 * $(nproc)))"), job.field("NumCPUs"));
            finish(job);
            assertEquals(
                    List.of(Long.valueOf(run("nproc")), 1L),
                    List.of(
                            job.text("out").lines().filter("n1"::equals).count(),
                            job.text("out").lines().filter("n2"::equals).count()));
        }
    }

    @Test
    void serverWithoutClientsCausesOneWarning() throws IOException {
        Files.writeString(lab.stateDirectory().resolve("listen.py"), """
                import os, socket, sys, time
                kept = [socket.create_server(("127.0.0.1", 8000)), socket.create_server(("", 0))]
                kept += [socket.create_server(("", 8001)), socket.create_connection(("127.0.0.1", 8001))]
                kept.append(kept[2].accept())
                open("ready", "w").close()
                while not os.path.exists("serve" + os.environ["SLURM_PROCID"]): time.sleep(0.1)
                kept.append(socket.create_server(("", 8888)))
                while not os.path.exists("go"): time.sleep(0.1)
                """);
        String wait = "sleep 25"; // two checks
        try (BatchJob job = new BatchJob(lab, TWO_NODES, "srun /usr/bin/python3 ../listen.py")) {
            run(wait);
            assertFalse(job.text("err").contains("listens"), job.text("err"));
            run("touch " + job.file("serve1"));
            awaitText("listens on TCP port 8888 of n2", "cat " + job.file("err"));
            run("touch " + job.file("serve0") + "; " + wait);
            migrate(job, "n2", "n3");
            run(wait);
            finish(job);
            assertEquals("1", run("grep -c 'listens.*FULCRUM_NETWORK=off' " + job.file("err")));
        }
    }
}
