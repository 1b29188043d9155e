package org.fulcrum.views.map.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedOperator;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MapControllerTest {
    private static final ProcessKey KEY = new ProcessKey("n1", 7);
    private static final Verdict POSSIBLE = Verdict.of(List.of(), 96L << 20, 38.5);
    private static final Verdict IMPOSSIBLE =
            Verdict.of(List.of(Reason.blocker("shared", "shares memory with pid 8")), 0, 0);

    private final ScriptedOperator operator = new ScriptedOperator();
    private final MapModel model = new MapModel();
    private final List<Notice> notices = new ArrayList<>();
    private long nowMillis;
    private final MapController controller =
            new MapController(operator, model, notices::add, Runnable::run, () -> nowMillis);

    @BeforeEach
    void showOneProcessAtHome() {
        controller.apply(new SnapshotIndex(Samples.cluster(Samples.process("n1", 7, "n1"))));
    }

    @Test
    void hoveringRequestsPreflightOnceAndShowsTheResult() {
        controller.startDrag(List.of(KEY));
        controller.hover("n2");
        assertInstanceOf(Preflight.Checking.class, preflight());
        operator.preflightRequests.getFirst().answer().complete(POSSIBLE);
        assertTrue(preflight().allows());
        controller.endHover();
        assertEquals(Optional.empty(), model.drag().orElseThrow().over());
        controller.hover("n2");
        assertTrue(preflight().allows());
        assertEquals(1, operator.preflightRequests.size());
    }

    @Test
    void anOutdatedPreflightResultIsRequestedAgain() {
        controller.startDrag(List.of(KEY));
        controller.hover("n2");
        operator.preflightRequests.getFirst().answer().complete(POSSIBLE);
        controller.endHover();
        nowMillis += PreflightCache.MAX_AGE_MILLIS;
        controller.hover("n2");
        assertEquals(2, operator.preflightRequests.size());
    }

    @Test
    void thePreflightResultOfAPreviousCardIsNotShown() {
        controller.startDrag(List.of(KEY));
        controller.hover("n2");
        controller.endHover();
        controller.hover("n3");
        operator.preflightRequests.getFirst().answer().complete(IMPOSSIBLE);
        assertEquals(Optional.of("n3"), model.drag().orElseThrow().over());
        assertInstanceOf(Preflight.Checking.class, preflight());
    }

    @Test
    void aDropOnTheCurrentNodeOnlyShowsTheReason() {
        controller.startDrag(List.of(KEY));
        controller.hover("n1");
        assertInstanceOf(Preflight.SameNode.class, preflight());
        controller.drop();
        assertTrue(operator.moveRequests.isEmpty());
        assertTrue(notices.getFirst().text().contains("already runs on n1"));
    }

    @Test
    void aFailedPreflightShowsItsCauseAndStillAllowsTheMove() {
        controller.startDrag(List.of(KEY));
        controller.hover("n2");
        operator.preflightRequests
                .getFirst()
                .answer()
                .completeExceptionally(new OperatorException("gone", "n2 has left"));
        assertEquals(new Preflight.Unanswered("n2 has left"), preflight());
        controller.drop();
        assertEquals(1, operator.moveRequests.size());
    }

    @Test
    void aDropMovesTheProcessEvenBeforePreflightIsComplete() {
        controller.startDrag(List.of(KEY));
        controller.hover("n2");
        controller.drop();
        assertEquals(
                new Destination.Node("n2"), operator.moveRequests.getFirst().to());
        assertTrue(model.drag().isEmpty());
        assertTrue(model.activeMoves().isMoving(KEY));
        operator.moveRequests.getFirst().answer().complete(Samples.moved("n1", "n2"));
        assertFalse(model.activeMoves().isMoving(KEY));
        assertEquals(Notice.Tone.SUCCESS, notices.getFirst().tone());
    }

    @Test
    void aDropOnAnImpossibleTargetOnlyShowsTheReason() {
        controller.startDrag(List.of(KEY));
        controller.hover("n2");
        operator.preflightRequests.getFirst().answer().complete(IMPOSSIBLE);
        controller.drop();
        assertTrue(operator.moveRequests.isEmpty());
        assertTrue(notices.getFirst().text().contains("shares memory with pid 8"));
    }

    @Test
    void aDragEndsWithANoticeWhenItsProcessEnds() {
        controller.startDrag(List.of(KEY));
        controller.apply(new SnapshotIndex(Samples.cluster()));
        assertTrue(model.drag().isEmpty());
        assertTrue(notices.getFirst().text().contains("ended during the drag"));
    }

    @Test
    void aMovingProcessCannotBeDragged() {
        controller.moves().move(List.of(KEY), new Destination.Best());
        assertFalse(controller.startDrag(List.of(KEY)));
        assertTrue(notices.getFirst().text().contains("already moving"));
    }

    @Test
    void undoMovesAProcessBackAndCannotBeUndone() {
        controller.moves().move(List.of(KEY), new Destination.Node("n2"));
        operator.moveRequests.getFirst().answer().complete(Samples.moved("n1", "n2"));
        controller.apply(new SnapshotIndex(Samples.cluster(Samples.process("n1", 7, "n2"))));
        controller.moves().undo();
        assertEquals(new Destination.Node("n1"), operator.moveRequests.get(1).to());
        operator.moveRequests.get(1).answer().complete(Samples.moved("n2", "n1"));
        controller.moves().undo();
        assertEquals(2, operator.moveRequests.size());
        assertTrue(notices.getLast().text().contains("no move to undo"));
    }

    @Test
    void sendHomeMovesOnlyAProcessThatIsAway() {
        controller.moves().move(List.of(KEY), new Destination.Home());
        assertTrue(operator.moveRequests.isEmpty());
        controller.apply(new SnapshotIndex(Samples.cluster(Samples.process("n1", 7, "n2"))));
        controller.moves().move(List.of(KEY), new Destination.Home());
        assertEquals(new Destination.Home(), operator.moveRequests.getFirst().to());
    }

    @Test
    void theToneOfANoticeDependsOnTheMoveResult() {
        Reason reason = Reason.blocker("cut", "the stream was cut");
        assertEquals(Notice.Tone.WARNING, toneOf(new MoveResult.Refused(List.of(reason))));
        assertEquals(Notice.Tone.WARNING, toneOf(new MoveResult.RolledBack(reason)));
        assertEquals(Notice.Tone.WARNING, toneOf(new MoveResult.Ended()));
        assertEquals(Notice.Tone.DANGER, toneOf(new MoveResult.Lost(reason)));
    }

    @Test
    void aFailedMoveOrderShowsItsCause() {
        controller.moves().move(List.of(KEY), new Destination.Node("n2"));
        operator.moveRequests.getFirst().answer().completeExceptionally(new OperatorException("gone", "n1 has left"));
        assertTrue(notices.getFirst().text().contains("to n2 failed: n1 has left"));
        assertFalse(model.activeMoves().isMoving(KEY));
    }

    private Notice.Tone toneOf(MoveResult result) {
        controller.moves().move(List.of(KEY), new Destination.Node("n2"));
        operator.moveRequests.getLast().answer().complete(result);
        return notices.getLast().tone();
    }

    private Preflight preflight() {
        return model.drag().orElseThrow().preflight().orElseThrow();
    }
}
