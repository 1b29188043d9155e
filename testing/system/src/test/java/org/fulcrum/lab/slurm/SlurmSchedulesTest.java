package org.fulcrum.lab.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Closeable;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The first tier's tests of time limits and of defragmentation. {@link ScheduleCases} has their variants. */
class SlurmSchedulesTest extends ScheduleSite {
    SlurmSchedulesTest() {
        super("t-slurm-schedules");
    }

    @Test
    void jobTimesOutAndContinues() throws IOException {
        try (BatchJob job = new BatchJob(lab, "-t 30 -c 2 --mem 200", SCRIPT)) {
            run("scontrol update EndTime=now+15 JobId=" + job.id());
            assertContains("is stored if it times out", run(AS_USER + "fulcrum update --timeout store " + job.name()));
            job.awaitFields("TIMEOUT", "State");
            assertTrue(
                    job.text("err")
                            .matches("(?s).*DUE TO TIME LIMIT.*: fulcrum resume " + job.name() + " --time [0-9:]+"),
                    job.text("err"));

            String next = resume(job.name(), "--time 4:00:00");
            awaitText("the job has continued", "cat " + job.file("err"));
            assertEquals("nobody trial 2 200M 4:00:00", run("squeue -h -o '%u %j %C %m %l' -j " + next));
            job.resume();
            awaitOutput("FAILED", "n3", "squeue -h -t all -o %T -j " + next);
            assertTrue(job.text("out").matches("before\nafter n. kept"), job.text("out"));
            assertEquals(job.id(), job.text("starts"));
            awaitText("Ended at their time limit: 1 job", "fulcrum survey --history");
        }
    }

    @Test
    void migrationLetsAWholeNodeJobStart() throws IOException {
        try (Closeable _ = configureNodes("slurm.defragment=on", "slurm.defragment.wait=10");
                BatchJob first = fragment()) {
            String wide = first.submit("--exclusive -J filler -t 60 -o /dev/null --wrap 'touch wide'");
            first.await("wide");

            awaitText("result: job " + wide + " started", "fulcrum decisions");
            assertContains("Moving 1 job lets job " + wide + " start now", run("fulcrum decisions"));
            assertContains("makes room for job " + wide, run("fulcrum events"));
            assertEquals(1, finish(first));
        }
    }
}
