package org.fulcrum.lab.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.fulcrum.lab.OutsideServer;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Slurm jobs that hold a licence. The server grants it again only after a reset. */
@SecondTier
class SlurmResetsTest extends SlurmSite {
    private static final String CLIENT = """
        /usr/bin/python3 -uc "import os, socket, time
        def take():
            s = socket.create_connection((os.environ['HOST'], int(os.environ['PORT'])))
            s.sendall(b'licence %s\\ngranted\\n' % os.getcwdb()); print(s.recv(99).decode().strip()); return s
        s = take(); open('ready', 'w').close()
        while not os.path.exists('go'): time.sleep(0.05)
        try: s.recv(1, socket.MSG_DONTWAIT)
        except ConnectionResetError: take()"
        """;

    private final OutsideServer server = OutsideServer.start(lab);

    SlurmResetsTest() throws IOException {
        super("t-slurm-resets");
    }

    @AfterAll
    void stopServer() throws IOException {
        server.close();
    }

    private void assertEndsAfterOneReset(BatchJob job) throws IOException {
        job.awaitSettled();
        job.resume();
        job.awaitFields("COMPLETED", "State");
        assertEquals(
                List.of(job.id(), "granted\ngranted"),
                List.of(job.text("starts"), job.text("out")),
                () -> job.text("err"));
        assertContains(":" + server.port() + " was reset", job.text("err"));
    }

    @Test
    void lineOfTheScriptAllowsTheReset() throws IOException {
        try (BatchJob job =
                new BatchJob(lab, "", "#FULCRUM --reset=" + server.port() + "\n" + server.setup() + CLIENT)) {
            job.migrate("n2").requireSuccess();
            assertEndsAfterOneReset(job);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"migrate --job JOB n2", "drain n1 --jobs --wait --deadline 60"})
    void optionAllowsTheReset(String command) throws IOException {
        try (BatchJob job = new BatchJob(lab, "", server.setup() + CLIENT)) {
            assertContains("FULCRUM_RESET=", job.migrate("n2").errors());
            run("fulcrum " + command.replace("JOB", job.name()) + " --reset-connections");
            assertEndsAfterOneReset(job);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "hibernate JOB --reset-connections && fulcrum resume JOB",
                "drain n2 --jobs --wait --deadline 90 --reset-connections && fulcrum undrain n2"
            })
    void optionAllowsTheResetInAFurtherPart(String command) throws IOException {
        try (BatchJob job = new BatchJob(
                lab, "-N 2 -w n1,n2 --export=ALL,FULCRUM_NETWORK=on", server.setup() + "srun -N 1 -w n2 " + CLIENT)) {
            run("fulcrum " + command.replace("JOB", job.name()));
            assertEndsAfterOneReset(job);
        }
    }

    @Test
    void preemptionNeedsNoPermission() throws IOException {
        try (Closeable _ = allowPreemption(60);
                BatchJob job = new BatchJob(lab, "-p low -c 2 -t 20", server.setup() + CLIENT)) {
            job.submit("-p high -J filler -o /dev/null --wrap 'touch urgent'");
            job.await("urgent");
            assertEndsAfterOneReset(job);
        }
    }
}
