package org.fulcrum.lab.slurm;

import static org.fulcrum.lab.slurm.BatchJob.PAUSE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.fulcrum.lab.mpi.MpiLab;
import org.junit.jupiter.api.Test;

/** Time limits and defragmentation on a site with other work. Each subclass runs them with one release of Slurm. */
abstract class ScheduleCases extends ScheduleSite {
    ScheduleCases(String release) {
        super("t-schedules-" + release.replace(".", ""), "--slurm=" + release);
    }

    @Test
    void mpiJobAndArrayTaskContinueAfterSlurmHasForgottenThem() throws IOException {
        String solver = MpiLab.on(lab).path("solver");
        run("chmod -R a+rX " + lab.stateDirectory().resolve("mpi"));
        try (Closeable _ = configureNodes("slurm.timeout=store", "slurm.timeout.minimum=0");
                Closeable _ = configure("MinJobAge=2");
                BatchJob task = new BatchJob(lab, "--array 7 -t 1 -q single", SCRIPT);
                BatchJob mpi = new BatchJob(
                        lab,
                        "--export=ALL,FULCRUM_NETWORK=on -w n1,n2 -N2 -n2 -t 1",
                        "touch ready; mpirun --mca mpi_yield_when_idle 1 nice " + solver + " -t 70 64 1 1")) {
            String handle = "slurm/" + task.id() + "_7";
            run("scontrol update Priority=999999 JobId="
                    + task.submit("-d afternotok:" + task.id() + " -o /dev/null --wrap 'touch dependent'"));
            fillCluster(20);
            task.await("dependent");
            awaitText("fulcrum resume " + mpi.name() + " --time 0:01:00", "cat " + mpi.file("err"));
            awaitText("Invalid job id", "squeue -t all -j " + task.id());
            assertEquals(
                    "TIMEOUT|00:01:00\nTIMEOUT|00:01:00",
                    run("sacct -nXP -o state,timelimit -j " + task.id() + "," + mpi.id()));
            assertContains("it has timed out; until ", run("fulcrum jobs " + handle));
            assertTrue(task.text("err").endsWith("fulcrum resume " + handle + " --time 0:01:00"), task.text("err"));

            List<String> next = List.of(resume(handle, "--time 20"), resume(mpi.name(), "--time 20"));
            assertContains("already waits to continue as job " + next.getFirst(), attempt("fulcrum resume " + handle));
            assertEquals("single", run("squeue -h -o %q -j " + next.getFirst()));
            run("scancel --name filler");
            task.resume();
            awaitOutput("FAILED\nCOMPLETED", "n3", "sacct -nXP -o state -j " + String.join(",", next));
            assertTrue(task.text("out").matches("before\nafter n. kept"), task.text("out"));
            assertContains("errors=0", mpi.text("out"));
        }
    }

    @Test
    void jobThatHandlesItsLimitIsStoredOnlyOnRequest() throws IOException {
        String script = "trap 'touch saved; exit' TERM; " + PAUSE;
        try (Closeable _ = configureNodes("slurm.timeout=store", "slurm.timeout.minimum=0");
                BatchJob own = new BatchJob(lab, "-t 1", script);
                BatchJob asks = new BatchJob(lab, "-t 1 -w n2", "#FULCRUM --timeout=store\n" + script);
                BatchJob declines = new BatchJob(lab, "-t 1 -w n2", "#FULCRUM --timeout=kill\n" + PAUSE);
                BatchJob guarded = new BatchJob(lab, "-t 1", "#FULCRUM --protect=10m\n" + SCRIPT)) {
            List.of(own, asks, declines, guarded).forEach(job -> job.awaitFields("TIMEOUT", "State"));

            assertTrue(Files.exists(own.file("saved")));
            assertContains("handles SIGTERM", run("fulcrum events"));
            assertFalse((own.text("err") + declines.text("err")).contains("fulcrum resume"));
            assertFalse(Files.exists(asks.file("saved")));
            assertContains("fulcrum resume", asks.text("err"));
            run("fulcrum kill " + asks.name());
            guarded.resume();
            awaitOutput("FAILED", "n3", "squeue -h -t all -o %T -j " + resume(guarded.name(), ""));
            assertTrue(guarded.text("out").matches("before\nafter n. kept"), guarded.text("out"));
        }
    }

    @Test
    void forceAcceptsAFileThatHasChangedSinceTheTimeout() throws IOException {
        try (BatchJob job = new BatchJob(lab, "-t 30", "exec 9>>data; " + SCRIPT)) {
            run("scontrol update EndTime=now+10 JobId=" + job.id() + "; fulcrum update --timeout store " + job.name());
            job.awaitFields("TIMEOUT", "State");
            run("echo changed >>" + job.file("data"));

            assertContains(
                    "without --allow-cpu-mismatch", attempt("fulcrum resume --allow-cpu-mismatch " + job.name()));
            job.resume();
            awaitOutput("FAILED", "n3", "squeue -h -t all -o %T -j " + resume(job.name(), "--force"));
            assertTrue(job.text("out").matches("before\nafter n. kept"), job.text("out"));
        }
    }

    @Test
    void resumeEscapesNoLimitAndItsImageExpires() throws IOException {
        try (Closeable _ = configureNodes("slurm.timeout.expiry=90s");
                Closeable _ = configure("OverTimeLimit=1", "EnforcePartLimits=ALL");
                BatchJob job = new BatchJob(lab, "-p short -t 30", SCRIPT)) {
            run("scontrol update EndTime=now+10 JobId=" + job.id() + "; fulcrum update --timeout store " + job.name());
            job.awaitFields("TIMEOUT", "State");

            assertContains("time limit", attempt("fulcrum resume --time 2:00:00 " + job.name()));
            awaitOutput("ended", "n3", "fulcrum jobs -o state --no-headers " + job.name());
        }
    }

    @Test
    void userGivesARunningJobATotalTime() throws IOException {
        try (BatchJob job = new BatchJob(lab, "-t 1 -x n2,n3", SCRIPT)) {
            String update = AS_USER + "fulcrum update " + job.name() + " --total-time ";
            assertContains("has not set slurm.total.time", attempt(update + "30"));
            try (Closeable _ = configureNode("n1", "slurm.total.time=60")) {
                assertContains("at most 60 min", attempt(update + "61"));
                assertContains("may run for 30 min in all", run(update + "30"));
                job.awaitFields("RUNNING 1", "State", "RestartCnt");
                assertEndsOn("n1", job);
            }
        }
    }

    @Test
    void rollingRebootEndsBesideAnImageAndAWaitingJob() throws IOException {
        try (BatchJob job = new BatchJob(lab, "-t 30", SCRIPT)) {
            run("scontrol update EndTime=now+10 JobId=" + job.id() + "; fulcrum update --timeout store " + job.name());
            job.awaitFields("TIMEOUT", "State");
            try (Closeable _ = configureNodes("slurm.defragment=on", "slurm.defragment.wait=10");
                    BatchJob first = fragment()) {
                first.submit("-N2 --exclusive -J filler -t 60 -o /dev/null --wrap true");
                lab.exec("n3", NODE_REBOOT_TIMEOUT.multipliedBy(2), "fulcrum", "reboot", "n1,n2", "--wait")
                        .requireSuccess();

                run("scancel --name filler");
                first.resume();
            }
            run("fulcrum resume --all");
            job.resume();
            awaitOutput("FAILED", "n3", "squeue -h -t all -o %T -j " + resume(job.name(), ""));
        }
    }

    /** The later jobs would take the room if they could. The wide job would run into the reservation of n3. */
    @Test
    void recommendedRoomGoesToItsJobBesideAQueueAndAReservation() throws IOException {
        try (Closeable _ = configureNodes("slurm.defragment=recommend", "slurm.defragment.wait=10");
                BatchJob first = fragment()) {
            run(
                    "scontrol create reservation ReservationName=later Nodes=n3 Users=root StartTime=now+301minutes Duration=60");
            try {
                String wide =
                        first.submit("--exclusive -J filler -t 600 -o /dev/null --wrap 'hostname >wide; sleep 600'");
                first.submit("--array 1-200 -J filler -c 2 -t 600 --nice=1000 -o /dev/null --wrap 'exec sleep 600'");
                awaitText("lets job " + wide + " start now instead of at ", "fulcrum decisions");
                assertContains("recommended", run("fulcrum decisions"));
                assertContains("the role operator may make room", attempt(AS_USER + "fulcrum decisions --apply"));

                assertContains("the room is free", run("fulcrum decisions --apply"));
                awaitText("earlier than Slurm had expected", "fulcrum decisions");
                first.await("wide");
                assertEquals(1, finish(first));
            } finally {
                run("scontrol delete ReservationName=later");
            }
        }
    }
}
