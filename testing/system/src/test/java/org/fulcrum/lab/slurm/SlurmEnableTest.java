package org.fulcrum.lab.slurm;

import static org.fulcrum.lab.slurm.BatchJob.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.fulcrum.lab.Lab;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests {@code fulcrum slurm enable} and {@code disable} on a site that has its own scripts. */
@SecondTier
class SlurmEnableTest extends SlurmSite {
    /** Ends with a return, as Slurm's example does. */
    private static final String SITE_LUA = """
        function slurm_job_submit(job_desc, partitions, uid)
            if job_desc.name == "forbidden" then return slurm.ERROR end
            if job_desc.name == "routed" then job_desc.partition = "pilot" end
            job_desc.comment = "site"
            return slurm.SUCCESS
        end
        function slurm_job_modify(job_desc, job, partitions, uid)
            return job_desc.name == "forbidden" and slurm.ERROR or slurm.SUCCESS
        end
        return slurm.SUCCESS
        """;

    private final Path etc = lab.stateDirectory().resolve("slurm");
    private final Path plugin = lab.stateDirectory().resolve("plugin.lua");
    private final Path log = lab.stateDirectory().resolve("scripts.log");
    private String plainConf = "";

    SlurmEnableTest() {
        super("survey-enable");
    }

    @BeforeAll
    void takeFulcrumOut() throws IOException {
        Files.move(etc.resolve("job_submit.lua"), plugin);
        plainConf = Files.readString(etc.resolve("slurm.conf"))
                        .replaceAll("(?m)^(JobSubmitPlugins|JobFileAppend|Prolog)=.*\n", "")
                + "Prolog=" + etc + "/prolog\nEpilog=" + etc + "/epilog\nPartitionName=pilot Nodes=ALL\n";
    }

    private void resetSite(boolean hasLua) throws IOException {
        Files.writeString(
                etc.resolve("prolog"), "#!/bin/sh -eu\necho prolog $SLURM_JOB_ID $SLURM_JOB_PARTITION >>" + log + "\n");
        Files.writeString(
                etc.resolve("epilog"),
                "#!/bin/sh -eu\n/bin/rm -f /tmp/note*\necho epilog $SLURM_JOB_ID $SLURMD_NODENAME $SLURM_JOB_PARTITION >>"
                        + log + "\n");
        run("cd " + etc + "; chmod 750 prolog epilog; chown daemon:daemon epilog");
        Files.writeString(etc.resolve("slurm.conf"), plainConf);
        run("scontrol reconfigure; rm -f " + etc + "/*job_submit.lua");
        if (hasLua) {
            Files.writeString(etc.resolve("job_submit.lua"), SITE_LUA);
            Files.writeString(etc.resolve("slurm.conf"), plainConf + "JobSubmitPlugins=lua\n");
            run("scontrol reconfigure");
        }
    }

    /** Returns the checksums, owners and modes of Slurm's files. */
    private String files() {
        return run(
                "cd " + etc
                        + "; find . -maxdepth 1 -type f | sort | while read -r f; do echo $(cksum $f) $(stat -c '%U:%G %a' $f); done");
    }

    private Lab.CommandResult slurm(String words) {
        return lab.exec("n3", TIMEOUT, "sh", "-c", "fulcrum slurm " + words + " --plugin " + plugin);
    }

    /** Slurm reloads job_submit.lua only if its time has changed, and compares whole seconds. */
    private void change(String words) {
        run("sleep 1");
        slurm(words + " --apply").requireSuccess();
        run("scontrol reconfigure");
    }

    private boolean getsProxy(String options) {
        return run("id=$(sbatch --parsable -H -o /dev/null " + options
                        + " --wrap true); scontrol write batch_script $id -; scancel $id")
                .contains("fulcrum-slurm");
    }

    @Test
    void jobMigratesAfterEnableAndDisableRestoresTheFiles() throws IOException {
        resetSite(true);
        String original = files();
        assertContains("+JobFileAppend=1", slurm("enable").requireSuccess());
        assertEquals(1, slurm("enable --partition missing --apply").status());
        assertEquals(original, files());
        change("enable");
        assertEquals("", slurm("enable --apply").requireSuccess());
        assertContains("./epilog daemon:daemon 750", files());
        assertContains("error", attempt("sbatch -J forbidden --wrap true"));
        try (BatchJob job = new BatchJob(lab, "", SCRIPT)) {
            assertEquals("site", job.field("Comment"));
            assertContains("rror", attempt("scontrol update JobId=" + job.id() + " JobName=forbidden"));
            job.migrate("n2").requireSuccess();
            job.awaitSettled();
            assertDisableWarns("or that Slurm has requeued: " + job.id());
            run("fulcrum hibernate " + job.name());
            awaitText("stored jobs: " + job.id(), "fulcrum slurm disable");
            assertDisableWarns("JobFileAppend stays on");
            assertFalse(slurm("disable").text().contains("-JobFileAppend"));
            run("fulcrum drain n1 --jobs --wait");
            assertDisableWarns("nodes that Fulcrum has drained: n1");
            run("fulcrum resume " + job.name());
            assertEndsOn("n2", job);
            awaitText("epilog " + job.id() + " n1 all", "cat " + log);
            assertContains("prolog " + job.id() + " all", Files.readString(log));
        }
        run(
                "fulcrum undrain n1; scontrol create reservation ReservationName=fulcrum-old Nodes=n2 Users=root StartTime=now+1hour Duration=5");
        assertDisableWarns("reservations: fulcrum-old");
        run("scontrol delete ReservationName=fulcrum-old");
        awaitText("status 0", "fulcrum slurm disable; echo status $?");
        change("disable");
        assertEquals(original, files());
        assertFalse(getsProxy(""));
    }

    private void assertDisableWarns(String text) {
        Lab.CommandResult result = slurm("disable");
        assertContains(text, result.errors());
        assertEquals(3, result.status());
    }

    @Test
    void reconfigureLoadsTheNewPluginAndABrokenCopyStopsNoJob() throws IOException {
        resetSite(false);
        String original = files();
        change("enable");
        assertTrue(getsProxy(""));
        try (BatchJob job = new BatchJob(lab, "--export ALL,FULCRUM_PROTECT=1h", SCRIPT);
                BatchJob withNetwork = new BatchJob(lab, "--export ALL,FULCRUM_NETWORK=on", SCRIPT)) {
            assertDisableWarns("protected jobs: " + job.id());
            Files.writeString(job.file("old.sh"), "#!" + lab.stateDirectory() + "/bin/fulcrum-slurm /bin/sh\n");
            String queued = job.submit("-H old.sh");
            assertDisableWarns("fail without the package: " + queued);
            run("scancel " + queued);
            assertDisableWarns("job network: " + withNetwork.id());
        }
        for (String broken : List.of("no Lua", "function fulcrum_add_proxy() error('broken') end")) {
            Files.writeString(etc.resolve("fulcrum_job_submit.lua"), broken);
            run("sleep 1; touch " + etc + "/job_submit.lua");
            assertFalse(getsProxy(""));
            run("sbatch --wait -o /dev/null --wrap true");
        }
        change("disable");
        assertEquals(original, files());
        run("sbatch --wait -o /dev/null --wrap true");
    }

    @Test
    void pilotChangesOnlyTheJobsOfItsPartition() throws IOException {
        resetSite(true);
        String original = files();
        change("enable --partition pilot");
        assertEquals(plainConf + "JobSubmitPlugins=lua\n", Files.readString(etc.resolve("slurm.conf")));
        assertEquals(
                List.of(false, true, true),
                Stream.of("", "-p pilot", "-J routed").map(this::getsProxy).toList());
        try (BatchJob job = new BatchJob(lab, "-p pilot --open-mode append", SCRIPT)) {
            job.migrate("n2").requireSuccess();
            assertEndsOn("n2", job);
        }
        change("disable");
        assertEquals(original, files());
    }
}
