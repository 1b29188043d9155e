package org.fulcrum.views.map.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedOperator;
import org.fulcrum.views.SlurmSamples;
import org.fulcrum.views.kit.data.JobCommands;
import org.fulcrum.views.kit.data.Notice;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class JobGroupOrderTest {
    private static final List<String> IDS = List.of("j-1", "j-2");

    private final ScriptedOperator operator = new ScriptedOperator();
    private final List<Notice> notices = new ArrayList<>();
    private final MapModel model = new MapModel();
    private final MapController controller = new MapController(operator, model, notices::add, Runnable::run, () -> 0);

    @BeforeEach
    void selectTwoJobs() {
        controller.apply(new SlurmSamples()
                .job(1, Optional.empty(), "n1")
                .job(2, Optional.empty(), "n2")
                .build());
        IDS.forEach(model.jobMarks()::toggle);
    }

    @Test
    void draggedJobsMigrateInTurnAndUndoReturnsThoseThatHaveMoved() {
        assertTrue(controller.startJobDrag(model.jobMarks().groupOf("j-2")));
        controller.hover("n3");
        IDS.forEach(id -> operator.jobs.answer("explain " + id + " n3", Verdict.of(List.of(), 1, 1)));
        assertTrue(PreflightText.summary(model.drag().orElseThrow().preflight().orElseThrow(), "n3")
                .contains("2 of 2 jobs can move"));

        controller.drop();
        assertEquals("move j-1 n3", operator.jobs.requests.getLast());
        operator.jobs.answer("move j-1 n3", Samples.moved("n1", "n3"));
        operator.jobs.answer("move j-2 n3", new MoveResult.Refused(List.of(Reason.blocker("job-slurm", "no room"))));
        assertEquals(1, notices.size());
        assertTrue(notices.getFirst().text().matches("1 of 2 jobs moved. job slurm/2 .*no room"), notices::toString);

        controller.moves().undo();
        operator.jobs.answer("move j-1 n1", Samples.moved("n3", "n1"));
        assertEquals("1 of 1 job moved.", notices.getLast().text());
    }

    @Test
    void cancellationLeavesTheRemainingJobs() {
        controller.moves().moveJobs(model.jobs(IDS), new Destination.Node("n3"));
        operator.jobs.answer(
                "move j-1 n3", new MoveResult.RolledBack(Reason.blocker("cancelled", "cancelled by vera")));

        assertEquals(List.of("move j-1 n3"), operator.jobs.requests);
        assertTrue(notices.getLast().text().startsWith("0 of 2 jobs moved."), notices::toString);
    }

    @Test
    void hibernationBehindAQueueAsksOnce() {
        controller.moves().moveJobs(model.jobs(IDS), JobCommands.STORAGE);
        assertEquals(List.of(), operator.jobs.requests);

        notices.getFirst().action().orElseThrow().callback().run();
        operator.jobs.answer("hibernate j-1", Samples.moved("n1", JobCommands.STORAGE.word()));
        assertEquals(List.of("hibernate j-1", "hibernate j-2"), operator.jobs.requests);
    }

    @Test
    void endedJobLeavesTheSelection() {
        controller.apply(new SlurmSamples().job(1, Optional.empty(), "n1").build());

        assertEquals(List.of("j-1"), model.jobMarks().groupOf("j-1"));
    }
}
