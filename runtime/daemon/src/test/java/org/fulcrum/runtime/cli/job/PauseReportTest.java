package org.fulcrum.runtime.cli.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.compat.ReasonMarks;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.jobmanager.survey.JobJson;
import org.fulcrum.runtime.jobmanager.survey.JobRow;
import org.junit.jupiter.api.Test;

/** The drain of n1 and n2 lasts from 5 s to 500 s. The report is made at 600 s. */
class PauseReportTest {
    private static final String ID = "j-aaaaaaaaaaaa";
    private static final String RUNNING = "state: running, home: n3";
    private static final String STORED =
            "state: stored, home: '', stored: {since: '1970-01-01T00:01:40Z', node: n1, automatic: true, resumingOn: ''}";

    private final List<ClusterEvent> events = new ArrayList<>();

    private String reason = ReasonMarks.OF_JOB_DRAIN + ", and no other node has room";

    private void move(long seconds, String job, String from, String to, double totalMillis, double frozenMillis) {
        boolean resumes = from.equals(Job.STORAGE);
        events.add(new ClusterEvent(
                Instant.ofEpochSecond(seconds).atOffset(ZoneOffset.UTC),
                ClusterEvent.Kind.MOVE,
                resumes ? to : from,
                to,
                Optional.empty(),
                "",
                "",
                "",
                false,
                reason,
                ClusterEvent.Result.DONE,
                "job " + job + " " + new MoveCost(from, to, 5 << 20, totalMillis, frozenMillis).describe(),
                List.of(),
                job,
                Optional.empty()));
    }

    private List<String> report(String fields) {
        JobRow row = JobJson.GSON.fromJson(
                "{id: " + ID + ", user: ann, detail: '', slurm: {id: '8', handle: '6_2'}, " + fields + "}",
                JobRow.class);
        PauseReport.Scope scope =
                new PauseReport.Scope(List.of("n1", "n2"), Instant.ofEpochSecond(5), Instant.ofEpochSecond(500));
        return PauseReport.entries(events, List.of(row), scope, Instant.ofEpochSecond(600)).stream()
                .map(job -> job.name() + " " + job.from() + " " + job.pauseSeconds() + (job.waits() ? " waits" : ""))
                .toList();
    }

    @Test
    void onlyMovesFromTheDrainedNodesCount() {
        move(10, ID, "n4", "n1", 900, 700);
        move(15, ID, "n1", Job.CHECKPOINT, 900, 700);
        assertEquals(List.of(), report(RUNNING));
        move(20, ID, "n1", "n2", 900, 300);
        move(90, ID, "n2", "n1", 900, 200);
        move(550, ID, "n1", "n3", 900, 700);
        assertEquals(List.of("slurm/6_2 n1 0.5"), report(RUNNING));
    }

    @Test
    void pauseOfAStoredJobLastsUntilItsLastPartHasResumed() {
        move(100, ID, "n1", Job.STORAGE, 2_000, 2_000);
        move(101, ID + "p1", "n2", Job.STORAGE, 2_000, 2_000);
        assertEquals(List.of("slurm/6_2 n1 502.0 waits"), report(STORED));
        move(160, ID, Job.STORAGE, "n3", 1_000, 1_000);
        move(163, ID + "p1", Job.STORAGE, "n4", 1_000, 1_000);
        move(200, ID, "n3", Job.STORAGE, 1_000, 1_000);
        move(300, ID, Job.STORAGE, "n3", 1_000, 1_000);
        assertEquals(List.of("slurm/6_2 n1 65.0"), report(RUNNING));
        assertEquals(List.of("slurm/6_2 n1 65.0"), report(STORED));
    }

    @Test
    void jobInTheLastStepOfItsResumeIsStillPausedAndAwaited() {
        move(100, ID, "n1", Job.STORAGE, 2_000, 2_000);
        assertEquals(List.of("slurm/6_2 n1 502.0"), report("state: moving, home: n3"));
        PauseReport.Entry entry = new PauseReport.Entry(ID, ID, "ann", "n1", 2, JobRow.MOVING, "n3", "", false);
        assertTrue(PauseReport.mayRunSoon(entry, List.of()));
    }

    @Test
    void jobMayResumeBeforeItsHibernationIsRecorded() {
        move(99, ID, Job.STORAGE, "n2", 1_000, 1_000);
        move(100, ID, "n1", Job.STORAGE, 4_000, 4_000);
        move(200, ID, "n2", Job.STORAGE, 1_000, 1_000);
        move(210, ID, Job.STORAGE, "n3", 1_000, 1_000);
        assertEquals(List.of("slurm/6_2 n1 15.0"), report(RUNNING));
    }

    @Test
    void jobThatAnEarlierDrainHasStoredStillWaits() {
        move(2, ID, "n1", Job.STORAGE, 1_000, 1_000);
        assertEquals(List.of("slurm/6_2 n1 599.0 waits"), report(STORED));
        assertEquals(List.of(), report(RUNNING));
    }

    @Test
    void preemptedJobIsNotTheFaultOfTheDrain() {
        reason = "Slurm preempts it";
        move(100, ID, "n1", Job.STORAGE, 1_000, 1_000);
        assertEquals(List.of(), report(STORED));
    }

    @Test
    void lostJobHasNotContinued() {
        move(20, ID, "n1", "n3", 900, 300);
        assertEquals(List.of("slurm/6_2 n1 0.3"), report("state: ended, home: n3, status: 1"));
        assertEquals(List.of("slurm/6_2 n1 0.3 waits"), report("state: lost, home: n3"));
    }
}
