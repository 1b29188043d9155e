package org.fulcrum.lab.mpi;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.SharedLab;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Moves a job while its rank stays on a host. */
@ExtendWith(SharedLab.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("lab")
@Tag("runtime.job")
@Tag("runtime.move")
@Tag("runtime.guest")
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StayingRanksTest {
    private final Lab lab;

    StayingRanksTest(Lab lab) {
        this.lab = lab;
    }

    @Test
    void rankKeepsItsBodyWhileItsJobMoves() throws IOException {
        try (RankJob rank = new RankJob(lab, "n3", "n3")) {
            String body = rank.pidOn("n3");
            rank.job().move("", "n2");
            rank.awaitPlace("n2", "n3");
            rank.signal();
            assertEquals(List.of(false, body), List.of(body.isEmpty(), rank.pidOn("n3")));
            rank.assertFindsNoFault();
        }
        PartsJob.assertNothingIsLeft(lab, SharedLab.NODES);
    }
}
