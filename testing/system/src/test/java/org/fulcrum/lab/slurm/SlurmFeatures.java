package org.fulcrum.lab.slurm;

import static org.fulcrum.lab.slurm.BatchJob.PAUSE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** One test of each Slurm feature. Each subclass runs them with one release of Slurm. */
abstract class SlurmFeatures extends SlurmSite {
    private static final String WITH_NETWORK = "--export=ALL,FULCRUM_NETWORK=on -w n1,n2 -N2 -n2 ";

    private final String release;

    SlurmFeatures(String release) {
        super("t-slurm-" + release.replace(".", ""), "--slurm=" + release);
        this.release = release;
    }

    @Test
    void doctorAndSurveyReadThisRelease() throws IOException {
        String doctor = attempt("fulcrum doctor --try-move");
        List.of("Slurm " + release, "moved from n3", "has run a step in a job network")
                .forEach(part -> assertContains(part, doctor));
        try (BatchJob job = new BatchJob(lab, "--array 7", SCRIPT)) {
            assertContains(job.id() + "_7", BatchJob.shell(lab, "n1", "fulcrum survey --json"));
            assertContains(job.name() + "_7 trial", run("fulcrum jobs"));
            assertContains(job.name() + "_7 ", run("fulcrum drain n1 --jobs --plan"));
        }
    }

    @Test
    void drainReportsThePauseAndTheJobKeepsItsAccounts() throws IOException {
        String computes =
                "while [ $(cut -d ' ' -f 14 /proc/$$/stat) -lt 150 ]; do for i in {1..50000}; do :; done; done; ";
        try (BatchJob job = new BatchJob(
                lab,
                "-p short -t 20 --open-mode truncate -e out",
                computes + PAUSE + computes.replace("150", "250") + "touch again; sleep 600")) {
            String report = run("fulcrum drain n1 --jobs --wait");
            assertTrue(
                    report.matches(
                            "(?s).*" + job.name() + " +nobody +n1 +[0-9.]+ s +runs on n[23]\n.*no job would notice.*"),
                    report);
            assertFalse(Files.exists(job.file("(null)")));
            job.resume();
            job.await("again");
            awaitText(job.name() + ": in 2 allocations", "fulcrum jobs");
            JsonObject total = lab.json("n3", "jobs", job.name())
                    .getAsJsonArray()
                    .get(0)
                    .getAsJsonObject()
                    .getAsJsonObject("slurm")
                    .getAsJsonObject("total");
            assertTrue(total.get("cpuSeconds").getAsDouble() >= 3.4, total.toString());
        }
    }

    @Test
    void jobKeepsItsTurnAtALimitOrStays() throws IOException {
        try (BatchJob job = new BatchJob(lab, "-q single -t 20", SCRIPT)) {
            String rival = "-q single -J filler -o /dev/null --wrap 'touch rival'";
            job.submit(rival);
            String third = job.submit(rival);
            awaitOutput("QOSMaxJobsPerUserLimit", "n3", "squeue -h -o %r -j " + third);
            assertContains("Slurm refuses a placeholder job", job.migrate("n2").errors());

            run("scancel " + third);
            job.migrate("n2").requireSuccess();
            assertFalse(Files.exists(job.file("rival")));
            assertEndsOn("n2", job);
        }
    }

    @Test
    void taskKeepsItsTurnInItsArray() throws IOException {
        try (BatchJob job = new BatchJob(lab, "--array 1-3%1", SCRIPT)) {
            job.migrate("n2").requireSuccess();
            assertEquals(job.id(), job.text("starts"));
            run("fulcrum hibernate " + job.name());
            awaitOutput("2", "n3", "wc -l <" + job.file("starts"));
            run("scancel --name trial");
        }
    }

    @Test
    void storedTaskOfAnArrayWaitsAndOutlivesItsCancellation() throws IOException {
        try (BatchJob job = new BatchJob(lab, "--array 1-3%1", SCRIPT)) {
            String task = job.field("ArrayJobID") + "_1";
            run("scontrol update PartitionName=all State=DOWN");
            try {
                String report = run("fulcrum drain n1 --jobs --hibernate --wait");
                assertContains("slurm/" + task + " ", report);
                assertContains("jobs that do not run again yet: 1", report);
                assertContains("slurm/" + task + ": it waits in Slurm's queue", run("fulcrum jobs"));
                assertContains("not all jobs of n1 run again", attempt("fulcrum drain n1 --jobs --wait"));
            } finally {
                run("scancel --name trial; scontrol update PartitionName=all State=UP");
            }
            awaitText("it was cancelled in Slurm", "fulcrum jobs " + job.name());
            assertEquals(143, lab.exec("n3", "fulcrum", "wait", job.name()).status());

            job.resume();
            String next = job.submit("-o /dev/null --export=ALL,FULCRUM_RESUME="
                    + run("fulcrum jobs -o job --no-headers " + job.name() + " | head -n 1") + " --wrap=false");
            awaitOutput("FAILED", "n3", "squeue -h -t all -o %T -j " + next);
            assertTrue(job.text("out").matches("before\nafter n[23] kept"), job.text("out"));
        }
    }

    /** Makes the signal due only now, because Slurm also sends it to a job that is just starting. */
    private void awaitWarning(List<BatchJob> jobs) {
        jobs.forEach(job -> run("scontrol update TimeLimit=20 JobId=" + job.id()));
        jobs.forEach(job -> job.await("got"));
    }

    @Test
    void jobGetsItsWarningSignalOnce() throws IOException {
        String loop = "touch ready; until [ -e go ]; do sleep 0.1; done";
        String batchOptions = "-t 40 --signal B:TERM@1200";
        String batchScript = "trap 'echo >>got' TERM; trap 'touch other' USR2; " + loop;
        try (BatchJob script = new BatchJob(lab, batchOptions, batchScript);
                BatchJob step = new BatchJob(
                        lab,
                        "--export=ALL,FULCRUM_NETWORK=on -t 40 --signal USR1@1200",
                        "srun bash -c \"trap 'echo >>got' USR1; " + loop + "\"")) {
            List<BatchJob> jobs = List.of(script, step);
            awaitWarning(jobs);
            // The proxy and the holder each open this file when they have seen the signal.
            String marks = "for p in $(pgrep -x fulcrum-slurm); do ls -l /proc/$p/fd; done | grep -c fulcrum-warned";
            // A task that is just starting misses the repetition, but each migration brings another one.
            Iterator<String> targets = List.of("n2", "n3", "n2", "n3").iterator();
            String node;
            do {
                node = targets.next();
                for (BatchJob job : jobs.reversed()) {
                    job.migrate(node).requireSuccess();
                    job.awaitSettled();
                }
                // Slurm checks all jobs in one pass. So it has sent both repetitions when a later job has its signal.
                try (BatchJob later = new BatchJob(lab, batchOptions, batchScript)) {
                    awaitWarning(List.of(later));
                    later.resume();
                }
            } while (targets.hasNext()
                    && !lab.exec(node, "sh", "-c", marks).text().strip().equals("2"));
            awaitOutput("2", node, marks);
            run("scancel --batch --signal USR2 " + script.id());
            script.await("other");
            for (BatchJob job : jobs) {
                job.resume();
                job.awaitFields("COMPLETED", "State");
                assertEquals(1, Files.readAllLines(job.file("got")).size());
            }
        }
    }

    @Test
    void stepOfTwoNodesOutlivesARollingReboot() throws IOException {
        String step = "srun bash -c 'touch ready$SLURM_PROCID; until [ -e go ]; do sleep 0.1; done' & "
                + "until [ -e ready0 -a -e ready1 ]; do sleep 0.1; done; touch ready; wait $! && srun echo done";
        try (BatchJob job = new BatchJob(lab, WITH_NETWORK + "-x n3", step)) {
            String boot = lab.bootOf("n2");
            String report = lab.exec(
                            "n3",
                            NODE_REBOOT_TIMEOUT.multipliedBy(2),
                            "fulcrum",
                            "reboot",
                            "n[1-2]",
                            "--at-once",
                            "2",
                            "--hibernate",
                            "--wait")
                    .requireSuccess();
            assertTrue(
                    report.matches("(?s).*" + job.name() + " +nobody +n[12] +[0-9a-z. ]+ s +runs on n[12]\n.*"),
                    report);
            assertNotEquals(boot, lab.bootOf("n2"));
            job.resume();
            job.awaitFields("COMPLETED", "State");
            assertEquals(List.of(job.id(), "done\ndone"), List.of(job.text("starts"), job.text("out")));
        }
    }

    @Test
    void protectedJobContinuesAfterARequeue() throws IOException {
        try (BatchJob job = new BatchJob(lab, "--export=ALL,FULCRUM_PROTECT=1h", SCRIPT)) {
            run("fulcrum checkpoint " + job.name() + "; scontrol requeue " + job.id());
            awaitText("from its last checkpoint", "cat " + job.file("err"));
            job.resume();
            job.awaitFields("FAILED 5:0", "State", "exit_code");
            assertEquals(job.id(), job.text("starts"));
        } finally {
            run("rm -rf " + lab.stateDirectory() + "/checkpoints/*/rolled-back-*");
        }
    }

    @Test
    void preemptedJobIsStoredAndContinues() throws IOException {
        try (Closeable _ = allowPreemption(60);
                BatchJob job = new BatchJob(lab, "-p low -c 2 -t 20", SCRIPT)) {
            job.submit("-p high -J filler -o /dev/null --wrap 'exec sleep 600'");
            awaitText("stored", "fulcrum jobs " + job.name());
            run("scancel --name filler");
            assertEndsOn("n1", job);
            assertEquals("1", job.field("RestartCnt"));
        }
    }
}
