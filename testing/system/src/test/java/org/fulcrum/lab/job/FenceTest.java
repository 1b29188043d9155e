package org.fulcrum.lab.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.function.Supplier;
import org.fulcrum.lab.GlusterVolume;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeLink;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Cuts off the home of a protected job that writes a database on GlusterFS. Such a job restarts only if its home is
 * off.
 */
@SecondTier
@Tag("lab")
@Tag("runtime.job")
@Tag("runtime.jobmanager.fence")
@Timeout(value = 400, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FenceTest {
    private static final String CALL =
            "export CONTROL=$PWD; mkdir /mnt/job; cp job.sh /mnt/job; cd /mnt/job; exec $JOB >out 2>&1";

    private static final String SCRIPT = """
            sqlite3 db 'create table t (n); insert into t values (1)'
            touch $CONTROL/ready; until [ -e $CONTROL/step ]; do sleep 0.1; done
            sqlite3 db 'insert into t values (2)'; echo inserted
            until [ -e $CONTROL/go ]; do sleep 0.1; done
            sqlite3 db 'select sum(n) from t'; exit 5
            """;

    private final Lab lab = Lab.up("t-fence", 3, Map.of("FULCRUM_LAB_CONFIG", GlusterVolume.STORE));
    private final GlusterVolume volume = new GlusterVolume(lab);

    FenceTest() throws IOException {
        SharedLab.NODES.forEach(node -> volume.mount(node, ""));
    }

    @AfterEach
    void down() {
        lab.close();
    }

    private ScriptJob start() throws IOException {
        ScriptJob job = new ScriptJob(lab, "here --protect 1h", CALL, SCRIPT);
        job.order("checkpoint").requireSuccess();
        Files.writeString(job.file("step"), "");
        Waits.until("the job inserts", ScriptJob.TIMEOUT, () -> output().equals("inserted"), this::output);
        return job;
    }

    private String output() {
        return lab.exec("n3", "cat", "/mnt/job/out").text().strip();
    }

    private void awaitEvent(String text) {
        Supplier<Object> events = () -> lab.fulcrum("n3", "events", "--csv").text();
        Waits.until(
                "the event: " + text,
                ScriptJob.TIMEOUT,
                () -> events.get().toString().contains(text),
                events);
    }

    private void configureFencingNode(String lines) throws IOException {
        Files.writeString(new NodeRuntime(lab, "n2").configFile(), lines + "\n", StandardOpenOption.APPEND);
        lab.fulcrum("n2", "reload").requireSuccess();
    }

    private void assertRanOnceAfterAFence(ScriptJob job) throws IOException {
        awaitEvent("fence.command has switched n1 off");
        assertEquals("", lab.bootOf("n1"));
        job.resume();
        assertEquals(5, job.order("wait").status(), this::output);
        assertEquals("inserted\n3", output());
        assertTrue(
                lab.fulcrum("n2", "events", "--audit", "--kind", "fence").text().contains(job.id()));
    }

    @Test
    void nodeWithOnlyProtectedJobsIsSwitchedOff() throws IOException {
        try (ScriptJob job = start()) {
            new NodeLink(lab, "n1").cut();
            assertRanOnceAfterAFence(job);
        }
    }

    @Test
    void jobWaitsWhileItsNodeIsSparedOrTheCommandFails() throws IOException {
        try (ScriptJob unprotected = new ScriptJob(lab, ScriptJob.PAUSE);
                ScriptJob job = start()) {
            new NodeLink(lab, "n1").cut();
            awaitEvent("n1 is not switched off: unprotected programs may still run there");
            awaitEvent("/mnt/job/db cannot be replaced by a copy");

            configureFencingNode("fence.nodes=all\nfence.timeout=10\nfence.command=sleep 100");
            awaitEvent("fence.command for n1 has not ended within 10 s");
            job.awaitState("stored");
            assertEquals(0, unprotected.finish().status());

            configureFencingNode("fence.command=" + lab.stateDirectory() + "/bin/lab-fence $1");
            assertRanOnceAfterAFence(job);
        }
    }
}
