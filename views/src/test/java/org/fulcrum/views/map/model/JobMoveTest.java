package org.fulcrum.views.map.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.operator.Jobs;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedJobs;
import org.fulcrum.views.ScriptedOperator;
import org.fulcrum.views.kit.data.Notice;
import org.junit.jupiter.api.Test;

class JobMoveTest {
    private static final ProcessSnapshot FIRST = Samples.process("n1", 7, "n1");
    private static final ProcessSnapshot SECOND = Samples.process("n1", 8, "n1");

    private final ScriptedOperator operator = new ScriptedOperator();
    private final MapModel model = new MapModel();
    private final List<Notice> notices = new ArrayList<>();
    private final MapController controller = new MapController(operator, model, notices::add, Runnable::run, () -> 0);

    private void show(String role) {
        controller.apply(
                ScriptedJobs.index(Samples.cluster(FIRST, SECOND), role, ScriptedJobs.job("j-1", FIRST, SECOND)));
    }

    @Test
    void dropOfAJobGivesItANewHome() {
        show("admin");
        assertTrue(controller.startJobDrag("j-1"));
        controller.hover("n2");
        operator.jobs.answer(
                "explain j-1 n2", Verdict.of(List.of(Reason.warning(Jobs.STREAM_CODE, "uses a terminal")), 1, 1));
        show("admin");

        assertEquals(
                "The whole job migrates to n2. n1 is still needed for its terminal or pipe.",
                PreflightText.effect(model.drag().orElseThrow(), "n2", 0));
        controller.drop();
        assertEquals("move j-1 n2", operator.jobs.requests.getLast());
        assertEquals(List.of(), operator.moveRequests);
    }

    @Test
    void undoDuringAMoveCancelsThatMoveAndLeavesEarlierMovesAlone() {
        show("admin");
        controller.moves().move(List.of(FIRST.key()), new Destination.Node("n2"));
        operator.moveRequests.getFirst().answer().complete(Samples.moved("n1", "n2"));
        controller.moves().move(List.of(SECOND.key()), new Destination.Node("n2"));

        controller.moves().undo();

        assertEquals(List.of(SECOND.key()), operator.cancelled);
        assertEquals(2, operator.moveRequests.size());
    }

    @Test
    void viewerCanStartNoMoveAndLearnsWhy() {
        show("viewer");

        assertFalse(controller.startJobDrag("j-1"));
        assertFalse(controller.startDrag(List.of(FIRST.key())));
        assertEquals(
                "Moving job pool (ada) requires the role operator; you have the role viewer.",
                notices.getFirst().text());
    }
}
