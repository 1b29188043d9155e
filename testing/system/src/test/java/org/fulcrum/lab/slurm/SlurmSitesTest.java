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
import java.util.regex.Pattern;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves and stores jobs under the settings of real sites. */
@SecondTier
class SlurmSitesTest extends SlurmSite {
    /** Gives each task a private /tmp, as the plugins of several sites do. */
    private static final String PRIVATE_TMP = """
            #define _GNU_SOURCE
            #include <sched.h>
            #include <stdlib.h>
            #include <sys/mount.h>
            #include <sys/stat.h>
            const char plugin_name[] = "private_tmp", plugin_type[] = "spank";
            const unsigned plugin_version = VERSION, spank_plugin_version = 1;
            int slurm_spank_task_init_privileged(void *spank, int count, char **words) {
                char place[] = "/tmp/private.XXXXXX";
                if (mkdtemp(place) == NULL || chmod(place, 01777) != 0 || unshare(CLONE_NEWNS) != 0)
                    return -1;
                return mount("", "/", "", MS_REC | MS_SLAVE, NULL) | mount(place, "/tmp", "", MS_BIND, NULL);
            }
            """;

    SlurmSitesTest() {
        super("t-slurm-sites");
    }

    private Path script(String name, String text) throws IOException {
        Path file = Files.writeString(
                lab.stateDirectory().resolve("slurm").resolve(name), "#!/bin/sh\nPATH=/usr/bin\n" + text + "\n");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void epilogRemovesTheTemporaryDirectoryOnBothNodes(boolean endsAtOnce) throws IOException {
        String temporary = "/tmp/job.$SLURM_JOB_ID";
        try (Closeable _ = configure(
                        "Prolog=" + script("prolog", "install -d -o $SLURM_JOB_UID -m 700 " + temporary),
                        "TaskProlog=" + script("task", "echo export TMPDIR=" + temporary),
                        "Epilog="
                                + script(
                                        "epilog",
                                        lab.stateDirectory() + "/bin/fulcrum-slurm leaving && exit 0\nrm -rf "
                                                + temporary));
                BatchJob job = new BatchJob(
                        lab,
                        "",
                        "echo kept >$TMPDIR/data; " + PAUSE + "cat $TMPDIR/data; " + (endsAtOnce ? "" : "srun ")
                                + "hostname")) {
            if (endsAtOnce) {
                run("fulcrum hibernate " + job.name() + "; scontrol update JobId=" + job.id() + " ExcNodeList=n[1,3]");
                job.resume();
                run("scontrol release " + job.id());
            } else {
                job.migrate("n2").requireSuccess();
                job.resume();
            }
            job.awaitFields("COMPLETED", "State");
            assertEquals("kept\nn2", job.text("out"));
            assertContains("the job has continued on n2", job.text("err"));
            for (String node : List.of("n1", "n2")) {
                awaitOutput("", node, "find /tmp -name job." + job.id());
            }
        }
    }

    /** Gives each task a private /tmp until the result is closed. */
    private Closeable usePrivateTmp() throws IOException {
        Path slurm = lab.stateDirectory().resolve("slurm");
        Files.writeString(slurm.resolve("private.c"), PRIVATE_TMP);
        run("cd " + slurm
                + "; set -- $(scontrol --version | tr -c '0-9\\n' ' '); gcc -shared -fPIC -o private.so -DVERSION=$(($1 << 16 | ${2#0} << 8 | $3)) private.c;"
                + " echo required $PWD/private.so >plugstack.conf; scontrol reconfigure");
        return () -> {
            run("rm " + slurm + "/plugstack.conf; scontrol reconfigure");
            // The plugin leaves its directories behind, and the next test counts the files in them.
            for (String node : List.of("n1", "n2", "n3")) {
                BatchJob.shell(lab, node, "rm -rf /tmp/private.*");
            }
        };
    }

    @Test
    void partsOfAJobWithAPrivateTmpKeepTheirFiles() throws IOException {
        String script = "srun sh -c 'echo $SLURM_PROCID >/tmp/rank'; " + PAUSE + "srun cat /tmp/rank | sort";
        try (Closeable _ = usePrivateTmp();
                BatchJob job = new BatchJob(lab, "--export=ALL,FULCRUM_NETWORK=on -w n1,n2 -N2 -n2", script)) {
            for (String node : List.of("n1", "n2")) {
                assertEquals("1", BatchJob.shell(lab, node, "ls /tmp/rank /tmp/private.*/rank | grep -c private"));
            }
            run("fulcrum migrate --job " + job.name() + "/n2 n3");
            assertEquals("1", run("find /tmp/private.* -name rank | wc -l"));
            run("fulcrum hibernate " + job.name() + " && fulcrum resume " + job.name());
            job.resume();
            job.awaitFields("COMPLETED", "State");
            assertEquals("0\n1", job.text("out"));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"-N1 | 0", "-w n1,n2 -N2 -n2 | 0 1"})
    void protectedStepsWithAPrivateTmpRestartWithTheirFiles(String nodes, String ranks) throws IOException {
        String script = "srun sh -c 'echo $SLURM_PROCID >/tmp/rank'; " + PAUSE + "srun cat /tmp/rank | sort | xargs";
        try (Closeable _ = usePrivateTmp();
                BatchJob job = new BatchJob(lab, "--export=ALL,FULCRUM_PROTECT=1h " + nodes, script)) {
            assertEquals("1", BatchJob.shell(lab, "n1", "ls /tmp/private.*/rank | wc -l"));
            awaitText("has a new checkpoint", "fulcrum checkpoint " + job.name());
            BatchJob.shell(lab, "n1", "rm /tmp/private.*/rank");
            run("scontrol requeue " + job.id());
            awaitText("from its last checkpoint", "cat " + job.file("err"));
            job.resume();
            job.awaitFields("COMPLETED", "State");
            assertEquals(List.of(job.id(), ranks), List.of(job.text("starts"), job.text("out")));
        } finally {
            run("rm -rf " + lab.stateDirectory() + "/checkpoints/*/rolled-back-*");
        }
    }

    @Test
    void jobWithAPrivateTmpMovesIntoThatOfItsNewAllocation() throws IOException {
        try (Closeable _ = usePrivateTmp();
                BatchJob job = new BatchJob(lab, "", "touch -d 2001-01-01 /tmp/old; " + SCRIPT)) {
            assertContains("moved from n1 to n2", job.migrate("n2").requireSuccess());
            assertEquals("1", BatchJob.shell(lab, "n2", "find /tmp/private.* -name old | wc -l"));
            job.migrate("n3").requireSuccess();
            assertEndsOn("n3", job);
        }
    }

    @Test
    void jobOutlastsItsTimeLimitIfTheSiteAllowsIt() throws IOException {
        String options = "-t 1 --export ALL,FULCRUM_TOTAL_TIME=2";
        try (BatchJob job = new BatchJob(lab, options, SCRIPT)) {
            assertContains("the job ends at its time limit", job.text("err"));
        }
        try (Closeable _ = configureNode("n1", "slurm.total.time=1-00:00");
                BatchJob job = new BatchJob(lab, options + " -x n2,n3", SCRIPT)) {
            job.awaitFields("RUNNING 1", "State", "RestartCnt");
            job.awaitSettled();
            assertTrue(job.field("admin_comment").matches(".*granted=[34]\\d.*"), job.field("admin_comment"));
            job.awaitFields("RUNNING 2", "State", "RestartCnt");
            job.awaitSettled();
            assertContains("granted=60", job.field("admin_comment"));
            assertEndsOn("n1", job);
        }
    }

    @Test
    void eventsShowWhyAPreemptedJobWasNotStored() throws IOException {
        try (Closeable _ = allowPreemption(60);
                BatchJob job = new BatchJob(lab, "-p low -c 2 -t 20 --open-mode truncate", SCRIPT)) {
            job.submit("-p high -J filler -o /dev/null --wrap 'exec sleep 600'");
            awaitText("would lose its output in a requeue", "fulcrum events");
        }
    }

    @Test
    void preemptedJobContinuesLater() throws IOException {
        try (Closeable _ = allowPreemption(60);
                BatchJob job = new BatchJob(lab, "-p low -c 2 -t 20", SCRIPT)) {
            String urgent = job.submit("-p high -J filler -o /dev/null --wrap 'touch urgent; exec sleep 600'");
            job.await("urgent");
            awaitText("it waits in Slurm's queue", "fulcrum jobs");
            run("scancel " + urgent);
            job.awaitSettled();
            assertTrue(job.field("TimeLimit").matches("(19|20):00"), job.field("TimeLimit"));
            assertEndsOn("n1", job);
        }
    }

    @Test
    void nodeFollowsADrainInSlurm() throws IOException {
        try (Closeable _ = configureNode("n1", "slurm.follow=drain");
                BatchJob job = new BatchJob(lab, "", SCRIPT)) {
            run("scontrol update NodeName=n1 State=DRAIN Reason=fan");
            job.awaitFields("RUNNING 1", "State", "RestartCnt");
            assertEndsOn(job.field("NodeList"), job);
            assertEquals("drain fan", run("sinfo -h -n n1 -o '%t %E'"));
            run("scontrol update NodeName=n1 State=RESUME");
            awaitOutput("", "n3", "fulcrum nodes | grep Slurm");
        }
    }

    @Test
    void rebootWaitsForAJobThatCannotLeaveAndTakesTheNextNodeMeanwhile() throws IOException {
        try (BatchJob job = new BatchJob(lab, "-t 20", "#FULCRUM off\n" + SCRIPT)) {
            run("fulcrum reboot n1,n2");
            awaitText("1 of 2 nodes done", "fulcrum reboot --status");
            assertTrue(Pattern.compile(
                            "n1 +blocked +takes only jobs that end before its turn; waits until 2.* at the latest; job "
                                    + job.name())
                    .matcher(run("fulcrum reboot --status"))
                    .find());
            assertEndsOn("n1", job);
            assertContains("2 of 2 nodes done", run("fulcrum reboot --status --wait"));
        }
    }

    @Test
    void rebootClosesOnlyOneOfTwoBlockedNodes() throws IOException {
        run("for node in n1 n2; do salloc -Q --no-shell -J filler -w $node; done");
        try (BatchJob job = new BatchJob(lab, "-t 20", SCRIPT)) {
            run("fulcrum reboot n1,n2 --hibernate");
            awaitOutput("2", "n3", "fulcrum reboot --status | grep -c 'blocked.*is interactive'");
            awaitOutput("n1", "n3", "sinfo -h -t drain -o %N");
            assertEquals("RUNNING 0", job.field("State", "RestartCnt"));
            run("fulcrum reboot --cancel --wait");
            assertEndsOn("n1", job);
        }
    }

    @Test
    void jobIsNotStoredAfterThePreemptionHasKilledItsStep() throws IOException {
        try (Closeable _ = allowPreemption(60);
                BatchJob job = new BatchJob(
                        lab, "-p low -c 2 -t 20", "srun sh -c 'touch ready; exec sleep 600'; exec sleep 600")) {
            job.submit("-p high -J filler -o /dev/null --wrap 'exec sleep 600'");
            awaitText("may have killed its srun", "fulcrum events");
        }
    }

    @Test
    void userLearnsAtOnceOfARequestThatHasNoEffect() throws IOException {
        String submit = " sbatch --hold -J filler -o /dev/null --wrap true ";
        assertContains("--export drops", attempt("FULCRUM_PROTECT=1m" + submit + "--export=NONE"));
        assertContains("--export drops", attempt("FULCRUM_PROTECT=1m" + submit + "--export=PATH"));
        assertContains("end at its time limit", attempt("FULCRUM_TOTAL_TIME=9 FULCRUM_PROXY=off" + submit));
        assertFalse(attempt(submit + "--export=ALL,A=1; FULCRUM_PROTECT=1m" + submit + "--export=FULCRUM_PROTECT")
                .contains("fulcrum"));
        try (Closeable _ = configureNode("n1", "slurm.total.time=60");
                BatchJob job = new BatchJob(
                        lab, "-t 5 -N2 -w n1,n2 --export=ALL,FULCRUM_TOTAL_TIME=9,FULCRUM_NETWORK=yes", SCRIPT)) {
            assertContains("because it has several nodes", job.text("err"));
            assertContains("must be on or off", job.text("err"));
        }
    }

    @Test
    void doctorTriesAMove() {
        assertContains(
                "moved from n1 to",
                BatchJob.shell(
                        lab,
                        "n1",
                        "fulcrum doctor --try-move --config " + lab.stateDirectory()
                                + "/n1/node.properties | grep trial"));
    }
}
