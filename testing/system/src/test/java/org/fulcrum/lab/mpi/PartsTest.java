package org.fulcrum.lab.mpi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Moves the parts of a job with a job network. */
@ExtendWith(SharedLab.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("lab")
@Tag("runtime.job")
@Tag("runtime.linux")
@Tag("native-btl.part")
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PartsTest {
    private final Lab lab;

    PartsTest(Lab lab) {
        this.lab = lab;
    }

    @Test
    void streamBetweenTwoPartsIsWholeAfterBothHaveMoved() throws IOException {
        try (PartsJob job = new PartsJob(
                lab,
                "n3",
                "-N N1,N2",
                "set -e; ssh n2 hostname >second\n" + PartsJob.STREAM + "ssh n2 hostname >>second")) {
            job.awaitFile("ready");
            job.move("n2", "n3");
            job.move("n1", "n3");

            assertEquals(List.of("n3", "n3"), job.homes());
            assertTrue(job.order("migrate", "--job", job.id(), "n1").errors().contains("2 parts"));
            job.assertStreamIsWhole();
            assertEquals("n2\nn2", job.text("second"));
        }
        PartsJob.assertNothingIsLeft(lab, SharedLab.NODES);
    }

    @Test
    void waitingPartGetsNoLockWhileItsHolderMigratesAndHibernates() throws IOException {
        assertLockSurvives("n2", LockedCounter.script("n2", "writer", "posix", "blocks"));
    }

    @SecondTier
    @ParameterizedTest
    @CsvSource({
        "n1, writer, flock, blocks",
        "n2, reader, ofd, blocks",
        "n1, reader, posix, polls",
        "n2, writer, flock, polls"
    })
    void eachKindOfLockSurvives(String holder, String role, String kind, String waits) throws IOException {
        assertLockSurvives(holder, LockedCounter.script(holder, role, kind, waits));
    }

    /** The part that waits for the lock resumes first. */
    private void assertLockSurvives(String holder, String script) throws IOException {
        String waiter = holder.equals("n1") ? "n2" : "n1";
        try (PartsJob job = new PartsJob(lab, "n3", "--nodes n1,n2", script)) {
            job.awaitFile("ready");
            job.move(holder, "n3");
            Waits.untilNotBusy(PartsJob.TIMEOUT, () -> job.order("hibernate", job.id()))
                    .requireSuccess();
            job.order("resume", job.id() + "/" + waiter, waiter).requireSuccess();
            job.order("resume", job.id() + "/" + holder, holder).requireSuccess();

            assertEquals(LockedCounter.RIGHT, job.finish());
        }
        PartsJob.assertNothingIsLeft(lab, SharedLab.NODES);
    }

    @SecondTier
    @Test
    void nodeWithAClosedUdpPortGetsNoPart() throws IOException {
        String rule = " ipproto udp dport 489 blackhole";
        lab.exec("n3", "sh", "-c", "ip rule add" + rule).requireSuccess();
        try (PartsJob job = new PartsJob(lab, "n3", "--nodes n1,n2", PartsJob.STREAM)) {
            job.awaitFile("ready");
            for (Lab.CommandResult refused : List.of(
                    job.migrate("n2", "n3"),
                    lab.exec(
                            "n1",
                            "setpriv",
                            "--reuid=nobody",
                            "--regid=nogroup",
                            "--clear-groups",
                            "env",
                            "-C",
                            "/",
                            "fulcrum",
                            "run",
                            "--nodes",
                            "n1,n3",
                            "--",
                            "true"))) {
                assertTrue(refused.status() != 0 && refused.errors().contains("open UDP port 489"), refused.errors());
            }
            job.assertStreamIsWhole();
        } finally {
            lab.exec("n3", "sh", "-c", "ip rule del" + rule).requireSuccess();
        }
    }
}
