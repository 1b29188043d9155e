package org.fulcrum.lab.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reboots and switches off nodes while a queue of long jobs waits. */
@Tag("runtime.reboot")
@SecondTier
class SlurmPlannedRebootTest extends SlurmSite {
    private static final Duration REBOOT_TIMEOUT = Duration.ofMinutes(6);
    private static final String WIDE = "--export=ALL,FULCRUM_NETWORK=on -w n1,n2 -N2 -t 60";
    private static final String STEP =
            "srun sh -c 'touch ready; until [ -e go ]; do sleep 0.2; done; echo $SLURM_PROCID' | sort";

    SlurmPlannedRebootTest() {
        super("t-slurm-plan", "--nodes", "3");
    }

    private String command(String script) {
        return lab.exec("n3", REBOOT_TIMEOUT, "sh", "-c", script).requireSuccess();
    }

    /** The jobs of the queue belong to a higher tier, and so go before any priority. */
    private Closeable fillWithLongJobs() throws IOException {
        Closeable partition = configure("PartitionName=urgent Nodes=ALL PriorityTier=9");
        run("sbatch -p urgent --array 1-50 -J filler -t 8:00:00 -o /dev/null --mem 10 --wrap 'exec sleep 8h'");
        awaitOutput("0", "n3", "sinfo -h -p all -o %C | cut -d/ -f2");
        return () -> {
            run("scancel -Q --name filler; while squeue -h -n filler | grep -q .; do sleep 0.2; done");
            partition.close();
        };
    }

    private static void assertEnds(String output, BatchJob job) throws IOException {
        job.resume();
        job.awaitFields("COMPLETED", "State");
        assertEquals(List.of(job.id(), output), List.of(job.text("starts"), job.text("out")));
    }

    /** On a configless node, Slurm's commands fail until slurmd has fetched the configuration. */
    @Test
    void rebootWaitsForASlurmdThatStartsLate() throws IOException {
        Path late = Files.createDirectory(lab.stateDirectory().resolve("late"));
        Path environment = lab.stateDirectory().resolve("slurm/environment");
        String before = Files.readString(environment);
        Files.writeString(
                late.resolve("scontrol"), "#!/bin/sh\n[ -e ${0%/*}/starts ] && PATH=${PATH#*:} exec scontrol \"$@\"");
        Files.writeString(
                late.resolve("slurmd"),
                "#!/bin/sh\nsetsid -f sh -c 'until [ -e $0 ]; do sleep 0.2; done; PATH=${PATH#*:} exec slurmd \"$@\"' ${0%/*}/starts \"$@\"");
        Files.writeString(environment, before + "[ $(hostname) != n1 ] || PATH=" + late + ":$PATH\n");
        try {
            run("chmod +x " + late + "/*; fulcrum reboot n1");
            awaitText("its slurmd has not started", "fulcrum reboot --status");
        } finally {
            Files.writeString(environment, before);
            Files.createFile(late.resolve("starts"));
        }
        assertContains("done, 1 of 1", command("fulcrum reboot --status --wait"));
    }

    @Test
    void jobKeepsItsNodesAndPausesOnce() throws IOException {
        try (BatchJob wide = new BatchJob(lab, WIDE, STEP);
                BatchJob narrow = new BatchJob(lab, "-t 60", BatchJob.PAUSE + "echo done");
                Closeable _ = fillWithLongJobs()) {
            String plan = command("fulcrum reboot n1,n2 --hibernate --at-once 2 --plan --downtime 1m");
            assertTrue(plan.matches("(?s).*1  n1,n2 .*expected end: .*the checkpoint directory needs .*"), plan);

            assertContains("done, 2 of 2", command("fulcrum reboot n1,n2 --hibernate --at-once 2 --wait"));
            assertEquals("RUNNING n[1-2] 1", wide.field("State", "NodeList", "RestartCnt"));
            assertEquals("RUNNING n1 1", narrow.field("State", "NodeList", "RestartCnt"));
            assertEnds("0\n1", wide);
            assertEnds("done", narrow);
        }
    }

    @Test
    void blockedNodeTakesOnlyJobsThatEndBeforeItsTurn() throws IOException {
        try (BatchJob blocker = new BatchJob(lab, "--export=ALL,FULCRUM_PROXY=off -t 30", BatchJob.PAUSE)) {
            String boot = lab.bootOf("n1");
            run("fulcrum reboot n1 --hibernate");
            awaitText("takes only jobs that end before its turn", "fulcrum reboot --status");
            String late = blocker.submit("-w n1 -J filler -t 60 -o /dev/null --wrap 'exec sleep 1h'");
            String early = blocker.submit("-w n1 -t 5 -o /dev/null --wrap true");
            awaitOutput("COMPLETED", "n3", "squeue -h -t all -o %T -j " + early);
            assertEquals(List.of("PENDING", boot), List.of(run("squeue -h -o %T -j " + late), lab.bootOf("n1")));

            blocker.resume();
            assertContains("done, 1 of 1", command("fulcrum reboot --status --wait"));
            assertNotEquals(boot, lab.bootOf("n1"));
            awaitOutput("RUNNING", "n3", "squeue -h -o %T -j " + late);
        }
    }

    @Test
    void planNamesAJobThatWouldBlockItForEver() throws IOException {
        try (BatchJob _ = new BatchJob(lab, "--export=ALL,FULCRUM_PROXY=off", BatchJob.PAUSE)) {
            Lab.CommandResult plan = lab.fulcrum("n3", "reboot", "n1,n2", "--plan");
            assertEquals(1, plan.status());
            assertContains("cannot finish unattended", plan.text());
        }
    }

    @Test
    void standbyFinishesTheRebootOfADeadLeader() throws IOException {
        Files.writeString(lab.stateDirectory().resolve("reboot-seconds"), "10");
        try (BatchJob job = new BatchJob(lab, "-t 60", BatchJob.PAUSE + "echo done");
                Closeable _ = fillWithLongJobs()) {
            BatchJob.shell(lab, "n2", "fulcrum reboot n1 --hibernate");
            Waits.until(
                    "n1 reboots",
                    REBOOT_TIMEOUT,
                    () -> attempt("fulcrum reboot --status").contains("rebooting"));
            lab.off("n2");

            String status = command("fulcrum reboot --status --wait");
            assertTrue(status.matches("(?s).*led by n[13]: done, 1 of 1.*"), status);
            assertEnds("done", job);
            lab.on("n2");
            awaitOutput("1", "n2", "fulcrum reboot --status | grep -c 'led by n[13]: done'");
        }
    }

    @Test
    void allJobsOutliveAPowerOff() throws IOException {
        try (BatchJob wide = new BatchJob(lab, WIDE, STEP);
                BatchJob narrow = new BatchJob(lab, "-t 60", BatchJob.PAUSE + "echo done");
                Closeable _ = fillWithLongJobs()) {
            String before = run("squeue -h -t R -o '%i %N' | sort");
            command("fulcrum hibernate --all");
            assertEquals("", run("squeue -h -t R,CG"));
            run("sleep 6"); // the controller saves its state every 5 s
            List.of("n1", "n2", "n3").forEach(lab::off);
            List.of("n3", "n2", "n1").forEach(lab::on);

            assertContains("nodes that have opened: 3", command("fulcrum resume --all"));
            assertEquals(before, run("squeue -h -t R -o '%i %N' | sort"));
            assertEnds("0\n1", wide);
            assertEnds("done", narrow);
        }
    }
}
