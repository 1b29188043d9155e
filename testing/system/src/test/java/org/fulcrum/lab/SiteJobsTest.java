package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.List;
import org.fulcrum.lab.mpi.MpiLab;
import org.fulcrum.testing.SecondTier;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/**
 * Tests Open MPI jobs whose ranks run at different sites. Site a has the nodes n1 and n2, site b has n3, and site c has
 * n4.
 */
@SecondTier
@Tag("lab")
@Tag("runtime.mailbox")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SiteJobsTest {
    private static final int MOVES = 20;
    private static final Duration EXCHANGE_DURATION = Duration.ofSeconds(5);
    private static final long SEED = TestRun.seed();

    private final Lab lab = Lab.upWithSites("t-site-jobs", "manual", "a:2", "b:1", "c:1");
    private final MpiLab mpi = MpiLab.on(lab);

    @AfterAll
    void down() {
        lab.close();
    }

    /** The ranks must continue to exchange messages, no matter at which sites they run. */
    @Test
    void allMessagesArriveWhileRanksMoveBetweenSites() {
        MpiJob job = startExchange(List.of("n1", "n2", "n3", "n4"));
        mpi.until("both ranks are running", () -> job.ranks().size() == 2);
        job.moveRandomly(SEED, MOVES);
        MpiLab.assertFinishesCorrectly(job, 2);
    }

    /** The job was not started at either of these two sites. */
    @SecondTier
    @Test
    void ranksAtTwoForeignSitesExchangeMessages() throws InterruptedException {
        MpiJob job = startExchange(List.of("n1", "n2"));
        mpi.until("both ranks are running", () -> job.ranks().size() == 2);
        List<JsonObject> ranks = job.ranks();
        for (int i = 0; i < 2; i++) {
            String answer = job.move(ranks.get(i), "n" + (i + 3)).toString();
            assertTrue(answer.contains("\"moved\""), answer);
        }
        Thread.sleep(EXCHANGE_DURATION);
        MpiLab.assertFinishesCorrectly(job, 2);
    }

    private MpiJob startExchange(List<String> nodes) {
        return mpi.startJob(
                nodes,
                "exchange",
                List.of("--host", "n1,n2", "-n", "2", mpi.path("exchange"), "--messages", MpiLab.MANY_MESSAGES));
    }
}
