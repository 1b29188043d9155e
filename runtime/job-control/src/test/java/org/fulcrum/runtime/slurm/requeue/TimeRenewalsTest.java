package org.fulcrum.runtime.slurm.requeue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.requeue.ticket.Ticket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the time that a job gets while its image is written or read. */
class TimeRenewalsTest {
    private static final Map<String, String> JOBS = Map.of("j-a", "7");

    private final TimeRenewals renewals = new TimeRenewals();

    private boolean isDue(String movingJob, long bytes, long seconds) {
        Activity move = new Activity(
                        1,
                        new ProcessKey("n1", 5),
                        "n1",
                        Job.STORAGE,
                        MovePhase.STREAM,
                        bytes,
                        0,
                        0,
                        Optional.empty(),
                        "")
                .ofJob(Optional.of(movingJob));
        return !renewals.due(JOBS, List.of(move), 1000 * seconds).isEmpty();
    }

    private static SlurmJob job(String limit, String comment) {
        return SlurmJob.of(Map.of("State", "RUNNING", "TimeLimit", limit, "EndTime", "600", "admin_comment", comment));
    }

    @ParameterizedTest
    @ValueSource(strings = {"j-a", "j-ahead"})
    void timeIsRenewedOnlyWhileBytesFlow(String moving) {
        assertEquals(
                List.of(false, true, false, true, false, true),
                List.of(
                        isDue(moving, 0, 0),
                        isDue(moving, 1, 5),
                        isDue(moving, 2, 6),
                        isDue(moving, 3, 30),
                        isDue(moving, 3, 900),
                        isDue(moving, 4, 901)));
    }

    @Test
    void renewalDoesNotCountAsANewLimit() {
        assertFalse(isDue("j-a", 0, 0));
        SlurmJob job = job("10:00", "fulcrum:job=j-a,state=queued,set=10,left=590");
        assertEquals(List.of(), renewals.settings("j-a", job, 10_000));
        List<String> settings = renewals.settings("j-a", job, 400_000);
        assertEquals("EndTime=now+500", settings.getFirst());
        SlurmJob renewed = job("15:00", settings.getLast());
        assertEquals(590, Ticket.of(renewed).orElseThrow().following(renewed).leftSeconds());
    }

    @Test
    void furtherPartGetsOnlyTheTimeOfItsTransfer() {
        assertFalse(isDue("j-a", 0, 0));
        assertEquals(List.of(), renewals.settings("j-a", job("10:00", ""), 400_000));
        assertEquals(List.of("EndTime=now+190"), renewals.settings("j-a", job("10:00", ""), 470_000));
    }
}
