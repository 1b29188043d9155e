package org.fulcrum.lab.slurm;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.fulcrum.runtime.slurm.Placeholder;
import org.junit.jupiter.api.Test;

/** The first tier's tests with a real Slurm: one handover, and one stored job. */
class SlurmBasicsTest extends SlurmSite {
    SlurmBasicsTest() {
        super("t-slurm-basics");
    }

    @Test
    void verbsTakeTheIdsAndNamesOfSlurm() throws IOException {
        try (BatchJob job = new BatchJob(lab, "--array 7", SCRIPT)) {
            assertContains("the number stands for " + job.name(), attempt("fulcrum jobs " + job.id()));
            assertContains("for the Slurm job, write " + job.name(), attempt("fulcrum kill " + job.id()));
            assertContains(job.name(), run("fulcrum jobs trial"));
            run("fulcrum migrate " + job.id() + "_7 N2");
            assertEndsOn("n2", job);
        }
    }

    @Test
    void jobStaysIfSlurmCouldNotOpenItsOutputAgain() throws IOException {
        String logs = lab.stateDirectory() + "/logs";
        run("install -d -m 777 " + logs + "/nobody");
        try (BatchJob job = new BatchJob(lab, "-e " + logs + "/%u/%j", SCRIPT)) {
            run("mv " + logs + " " + logs + ".old");
            assertContains(logs + "/nobody does not exist", job.migrate("n2").errors());
            assertEndsOn("n1", job);
        }
    }

    @Test
    void jobThatItsUserStoresGainsNoPriority() throws IOException {
        try (BatchJob job = new BatchJob(lab, "", SCRIPT)) {

            run(AS_USER + "fulcrum hibernate " + job.name());
            assertContains("it is held in Slurm", run("fulcrum jobs"));
            fillCluster(600);
            run("scontrol release " + job.id());
            assertTrue(Long.parseLong(job.field("PriorityLong")) < Placeholder.TOP_PRIORITY - 2);
            run("scancel --name filler; " + AS_USER + "fulcrum resume " + job.name() + " || true");
            job.awaitSettled();
            assertEndsOn(job.field("NodeList"), job);
        }
    }
}
