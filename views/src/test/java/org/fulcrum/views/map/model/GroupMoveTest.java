package org.fulcrum.views.map.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedOperator;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.junit.jupiter.api.Test;

/** Tests orders for several programs, and orders that involve a dead node. */
class GroupMoveTest {
    private static final Verdict POSSIBLE = Verdict.of(List.of(), 100, 5);

    private final ScriptedOperator operator = new ScriptedOperator();
    private final MapModel model = new MapModel();
    private final List<Notice> notices = new ArrayList<>();
    private final MapController controller = new MapController(operator, model, notices::add, Runnable::run, () -> 0);

    @Test
    void aLargeOrderMovesFourProgramsAtATimeAndEndsWithOneNotice() {
        controller.moves().move(showPrograms(6, "n1"), new Destination.Node("n2"));
        assertEquals(MoveSender.MAX_CONCURRENT, operator.moveRequests.size());
        for (int i = 0; i < 6; i++) {
            assertEquals(List.of(), notices);
            operator.moveRequests.get(i).answer().complete(Samples.moved("n1", "n2"));
        }
        assertEquals(
                List.of("6 programs moved."), notices.stream().map(Notice::text).toList());
    }

    @Test
    void undoMovesBackOnlyThoseProgramsOfAnOrderThatHaveMoved() {
        List<ProcessKey> keys = showPrograms(2, "n1");
        controller.moves().move(keys, new Destination.Node("n2"));
        operator.moveRequests
                .get(0)
                .answer()
                .complete(new MoveResult.Refused(List.of(Reason.blocker("full", "n2 is full"))));
        operator.moveRequests.get(1).answer().complete(Samples.moved("n1", "n2"));
        assertEquals(
                "1 of 2 programs moved. xz -T2 /srv/lib.tar (n1:1) was not moved; refused: n2 is full",
                notices.getLast().text());
        showPrograms(2, "n2");
        controller.moves().undo();
        assertEquals(3, operator.moveRequests.size());
        assertEquals(keys.get(1), operator.moveRequests.getLast().process());
    }

    @Test
    void theVerdictOfAGroupAddsItsMemoryAndNamesTheProgramsThatStay() {
        controller.startDrag(showPrograms(3, "n1"));
        controller.hover("n2");
        operator.preflightRequests.get(0).answer().complete(POSSIBLE);
        operator.preflightRequests
                .get(1)
                .answer()
                .complete(Verdict.of(List.of(Reason.blocker("gpu", "uses a GPU")), 0, 0));
        assertInstanceOf(
                Preflight.Checking.class, model.drag().orElseThrow().preflight().orElseThrow());
        operator.preflightRequests.get(2).answer().complete(POSSIBLE);
        assertEquals(
                "Can move to n2: about 200 B to send, frozen for about 5 ms: 2 of 3 programs can move; xz -T2 /srv/lib.tar (n1:2) stays: uses a GPU",
                PreflightText.summary(model.drag().orElseThrow().preflight().orElseThrow(), "n2"));
    }

    @Test
    void aLostProgramCannotBeMovedAndADeadNodeTakesNoProgram() {
        ProcessSnapshot lost = Samples.process("n1", 7, "n2");
        ProcessSnapshot living = Samples.process("n1", 8, "n1");
        controller.apply(new SnapshotIndex(new ClusterBuilder()
                .processes(lost, living)
                .losses(Samples.death("n2", lost))
                .build()));
        assertFalse(controller.startDrag(List.of(lost.key())));
        assertEquals("n1:7 is lost; nothing was moved.", notices.getLast().text());
        controller.startDrag(List.of(living.key()));
        controller.hover("n2");
        controller.drop();
        assertTrue(notices.getLast().text().contains("n2 is dead"));
        assertEquals(List.of(), operator.moveRequests);
    }

    private List<ProcessKey> showPrograms(int count, String node) {
        List<ProcessSnapshot> programs = IntStream.rangeClosed(1, count)
                .mapToObj(pid -> Samples.process("n1", pid, node))
                .toList();
        controller.apply(new SnapshotIndex(Samples.cluster(programs.toArray(ProcessSnapshot[]::new))));
        return programs.stream().map(ProcessSnapshot::key).toList();
    }

    @Test
    void timeOfAGroupCountsTheProgramsThatMoveTogetherOnce() {
        controller.startDrag(showPrograms(MoveSender.MAX_CONCURRENT + 1, "n1"));
        controller.hover("n2");
        operator.preflightRequests.forEach(
                request -> request.answer().complete(new Verdict(true, List.of(), 100, 5, 1_000)));
        Preflight.Answered answer = assertInstanceOf(
                Preflight.Answered.class, model.drag().orElseThrow().preflight().orElseThrow());
        assertEquals(2_000, answer.verdict().estimatedTotalMillis());
    }
}
