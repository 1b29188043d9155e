package org.fulcrum.lab.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.lab.Lab;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests jobs that a real Slurm would not start again after a requeue. Each subclass has one release. */
abstract class NextStartCases extends SlurmSite {
    private final String inputs;

    NextStartCases(String name, String... options) {
        super(name, options);
        inputs = lab.stateDirectory() + "/inputs";
    }

    /** The script closes its input, so that only Slurm needs the file. */
    private BatchJob jobWithInput() throws IOException {
        run("install -d " + inputs + "; install -m 644 /dev/null " + inputs + "/data");
        return new BatchJob(lab, "-t 20 -i " + inputs + "/data", "exec </dev/null; " + SCRIPT);
    }

    private void assertUntouched(BatchJob job) throws IOException {
        assertEquals("0", job.field("RestartCnt"));
        assertEndsOn("n1", job);
    }

    @Test
    void inputMustBeReadableForTheUser() throws IOException {
        try (BatchJob job = jobWithInput()) {
            run("chmod 600 " + inputs + "/data");
            assertContains("the user cannot read " + inputs + "/data", attempt("fulcrum hibernate " + job.name()));
            run("rm " + inputs + "/data");
            assertContains("/data does not exist", BatchJob.shell(lab, "n1", "fulcrum survey --json"));
            assertContains("/data does not exist", attempt("fulcrum drain n1 --jobs --plan"));
            assertUntouched(job);
        }
    }

    @Test
    void jobReturnsIfItsLaunchFailsOnTheTarget() throws IOException {
        try (BatchJob job = jobWithInput()) {
            BatchJob.shell(lab, "n2", "mount -t tmpfs empty " + inputs);
            assertContains(
                    "Slurm has ended the job on n2 as FAILED", job.migrate("n2").errors());
            assertEndsOn("n1", job);
        } finally {
            BatchJob.shell(lab, "n2", "umount " + inputs);
        }
    }

    @Test
    void jobIsStoredIfItsLaunchFailsOnBothNodes() throws IOException {
        try (BatchJob job = jobWithInput()) {
            CompletableFuture<Lab.CommandResult> move = holdAt("SLURM_REQUEUED", job);
            run("mv " + inputs + " " + inputs + ".old");
            release();
            assertContains("); the job is stored", move.join().errors());
            awaitText("it has ended in Slurm as FAILED", "fulcrum jobs");
            run("mv " + inputs + ".old " + inputs + "; fulcrum resume " + job.name());
            assertEndsOn(job.field("NodeList"), job);
        }
    }

    @Test
    void jobThatEndsJustBeforeAMaintenanceMigratesButBlocksAReboot() throws IOException {
        try (Closeable _ = configureNode("n1", "reboot.command=false");
                BatchJob job = new BatchJob(lab, "-t 20 -c 2", SCRIPT)) {
            try {
                run(
                        "scontrol create reservation ReservationName=maint StartTime=now+25minutes Duration=60 Users=root Flags=MAINT Nodes=ALL");
                assertEquals(
                        0,
                        lab.exec("n3", "fulcrum", "explain", "--job", job.name(), "n2")
                                .status());
                run("sbatch -J filler -w n[2-3] --exclusive -t 10 -o /dev/null --wrap 'exec sleep 600'");
                awaitText("would overlap the reservation maint", "fulcrum reboot n1 --hibernate --plan");
                run("scancel --name filler; scontrol update ReservationName=maint StartTime=now+20minutes");
                assertContains(
                        "would overlap the reservation maint", job.migrate("n2").errors());
            } finally {
                run("scontrol delete ReservationName=maint");
            }
            assertUntouched(job);
        }
    }

    @Test
    void closedPartitionBlocksARebootButNotADrainThatMayStore() throws IOException {
        try (Closeable _ = configureNode("n1", "reboot.command=false");
                BatchJob job = new BatchJob(lab, "-t 20", SCRIPT)) {
            try {
                run("scontrol update PartitionName=all State=DOWN");
                awaitText("because the partition all is closed", "fulcrum reboot n1 --hibernate --plan");
                run("fulcrum reboot n1 --hibernate");
                awaitText("because the partition all is closed", "fulcrum reboot --status");
                assertEquals("RUNNING 0", job.field("State", "RestartCnt"));
                run("fulcrum reboot --cancel");
                awaitText("skipped", "fulcrum reboot --status");
                assertContains(
                        "may stay stored, because the partition all is closed",
                        attempt("fulcrum drain n1 --jobs --hibernate --wait"));
            } finally {
                run("scontrol update PartitionName=all State=UP");
            }
            job.awaitSettled();
            assertEndsOn(job.field("NodeList"), job);
        }
    }

    @Test
    void jobStaysIfNoPlaceholderCanKeepItsLicence() throws IOException {
        try (Closeable _ = configure("Licenses=solver:1");
                BatchJob job = new BatchJob(lab, "-L solver", SCRIPT)) {
            job.submit("-L solver -J filler -o /dev/null --wrap 'touch rival'");
            awaitOutput("Licenses", "n3", "squeue -h --name filler -o %r");
            try {
                run("scontrol update NodeName=n3 State=DRAIN Reason=test");
                awaitText("no further open node for a placeholder", "fulcrum drain n1 --jobs --plan");
                run("scontrol update PartitionName=all State=DRAIN");
                assertContains(
                        "Slurm refuses a placeholder job", job.migrate("n2").errors());
            } finally {
                run("scontrol update NodeName=n3 State=RESUME; scontrol update PartitionName=all State=UP");
            }
            assertFalse(Files.exists(job.file("rival")));
            assertUntouched(job);
        }
    }

    @Test
    void jobThatMustNotBeRequeuedBlocksAReboot() throws IOException {
        try (Closeable _ = configureNode("n1", "reboot.command=false");
                BatchJob job = new BatchJob(lab, "-t 20 -x n2,n3 --no-requeue", SCRIPT)) {
            assertContains("submitted with --no-requeue", attempt("fulcrum reboot n1 --hibernate --plan"));
            run("scontrol update JobId=" + job.id() + " Requeue=1");
            assertContains("(storage)", run("fulcrum reboot n1 --hibernate --plan"));
            assertUntouched(job);
        }
    }

    @Test
    void neitherAPartitionLimitNorAnOldDependencyDelaysTheJob() throws IOException {
        String first = run("sbatch --parsable -o /dev/null --wrap true");
        try (BatchJob job = new BatchJob(lab, "-p short -t 50 -d afterok:" + first, SCRIPT)) {
            try {
                run("scontrol update PartitionName=short MaxTime=10");
                job.migrate("n2").requireSuccess();
            } finally {
                run("scontrol update PartitionName=short MaxTime=60");
            }
            assertEndsOn("n2", job);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "sacctmgr -i modify qos single set MaxJobsPerUser= | 0 | 1 | the QOS single has MaxJobsPU=0",
                "sacctmgr -i modify account lab set GrpTRES=cpu= | 1 | -1 | the account lab has GrpTRES=cpu=1",
                "sacctmgr -i modify qos single set GrpTRESMins=cpu= | 40 | -1 | has GrpTRESMins=cpu=40",
                "scontrol update PartitionName=all AllowGroups= | root | ALL | all now has AllowGroups=root",
                "scontrol update PartitionName=all AllowAccounts= | science | ALL | all now has AllowAccounts=science",
                "scontrol update PartitionName=all MinNodes= | 2 | 0 | all now has MinNodes=2"
            })
    void jobStaysWhileTheSiteWouldNotAdmitItAgain(String command, String lowered, String usual, String cause)
            throws IOException {
        run("sacctmgr -i add account science || true");
        try (BatchJob job = new BatchJob(lab, "-q single -c 2 -t 20", SCRIPT)) {
            try {
                run(command + lowered);
                awaitText(cause, "fulcrum explain --job " + job.name() + " n2");
                assertContains(cause, job.migrate("n2").errors());
            } finally {
                run(command + usual);
            }
            awaitOutput("0", "n3", "fulcrum explain --job " + job.name() + " n2 >/dev/null; echo $?");
            assertUntouched(job);
        }
    }

    @Test
    void jobInAReservationStays() throws IOException {
        run("scontrol create reservation ReservationName=course Nodes=n1 Accounts=lab StartTime=now Duration=60");
        try (BatchJob job = new BatchJob(lab, "-t 20 --reservation course", SCRIPT)) {
            assertContains("runs in the reservation course", job.migrate("n2").errors());
        } finally {
            run("scontrol delete ReservationName=course");
        }
    }

    @Test
    void onlyAStoredJobWaitsWhileTheCheckpointDirectoryFails() throws IOException {
        try (BatchJob stored = new BatchJob(lab, "-x n2,n3", SCRIPT)) {
            run("fulcrum hibernate " + stored.name());
            String store = run("ls -d " + lab.stateDirectory() + "/checkpoints/*");
            try (BatchJob plain = new BatchJob(lab, "", BatchJob.PAUSE)) {
                BatchJob.shell(lab, "n1", "mount -t tmpfs -o mode=755 unmounted " + store);
                run("scontrol release " + stored.id());
                stored.awaitFields("RUNNING", "State");
                awaitOutput("1", "n1", "fulcrum status | grep -c 'not mounted'");
                run("scontrol requeue " + plain.id());
                plain.awaitFields("PENDING", "State");
                run("sleep 1; scontrol update StartTime=now JobId=" + plain.id());
                awaitOutput("2", "n3", "wc -l <" + plain.file("starts"));
                stored.awaitFields("PENDING 2", "State", "RestartCnt");
            } finally {
                BatchJob.shell(lab, "n1", "umount " + store);
            }
            run("sleep 1; scontrol update StartTime=now JobId=" + stored.id());
            assertEndsOn("n1", stored);
        }
    }

    @Test
    void deadlineAndExcludedNodesCount() throws IOException {
        try (BatchJob job = new BatchJob(lab, "-t 20 --exclude n2 --deadline now+25minutes", SCRIPT)) {
            assertContains("no such room on n2", job.migrate("n2").errors());
            assertContains("before its deadline", attempt("fulcrum hibernate " + job.name()));
            job.migrate("n3").requireSuccess();
            assertEndsOn("n3", job);
        }
    }
}
