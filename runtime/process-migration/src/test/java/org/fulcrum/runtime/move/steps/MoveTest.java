package org.fulcrum.runtime.move.steps;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the order of the steps of a move, and what follows a failure in each step and at each fault point. */
class MoveTest {
    private static final String DISCARD = "closeSource closeTarget discardTarget";
    private static final String ROLLBACK = "undo thaw " + DISCARD;
    private static final String KEEP = "abandon release closeSource closeTarget keepTarget";

    private final FakeMove departure = new FakeMove(MoveKind.DEPARTURE);

    @ParameterizedTest
    @EnumSource
    void allKindsMakeTheSameStepsAndReachAllTheirFaultPoints(MoveKind kind) throws MoveFailed {
        FakeMove move = new FakeMove(kind);
        move.carryOut();

        List<String> points = Stream.of(FaultPoint.values())
                .filter(point -> point.kind() == kind)
                .map(FaultPoint::name)
                .toList();
        assertEquals(points, move.events.stream().filter(points::contains).toList());
        move.events.removeAll(points);
        assertEquals(
                "connect prepare connectPages unchanged freeze capture examine receiveImage"
                        + " sendPages receivePages awaitPagesSent complete start reserve record park switchOver release"
                        + " closeSource closeTarget",
                String.join(" ", move.events));
        assertEquals(FakeMove.BYTES, move.progress.cost().bytes());
    }

    @ParameterizedTest
    @EnumSource
    void failureAtFaultPointLeavesOneCopy(FaultPoint point) {
        String expected = switch (point) {
            case DEPART_CONNECTED, DEPART_PREPARED -> DISCARD;
            case DEPART_COMMITTED, DEPART_PARKED, ONWARD_COMMITTED, RETURN_COMMITTED -> KEEP;
            default -> ROLLBACK;
        };
        checkFailure(point.kind(), point.name(), new IllegalStateException(), expected);
        checkFailure(point.kind(), point.name(), new InternalError(), expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"connect", "prepare"})
    void failedPreparationDoesNotTouchTheSource(String step) {
        checkFailure(MoveKind.ONWARD, step, new MoveFailed("test", step), DISCARD);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "connectPages",
                "unchanged",
                "freeze",
                "capture",
                "examine",
                "receiveImage",
                "sendPages",
                "receivePages",
                "awaitPagesSent",
                "complete",
                "start",
                "reserve",
                "record"
            })
    void failedStepUpToTheCommitResumesTheSource(String step) {
        checkFailure(MoveKind.ONWARD, step, new MoveFailed("test", step), ROLLBACK);
    }

    @ParameterizedTest
    @ValueSource(strings = {"park", "switchOver"})
    void failedStepAfterTheCommitKeepsTheTarget(String step) {
        checkFailure(MoveKind.DEPARTURE, step, new IllegalStateException(), KEEP);
    }

    @Test
    void stepThatBreaksTheMoveIsNotRolledBack() {
        checkFailure(MoveKind.DEPARTURE, "freeze", new MoveBroken(new IllegalStateException()), DISCARD);
    }

    @ParameterizedTest
    @ValueSource(strings = {"undo", "thaw"})
    void failedRollbackBreaksTheMoveAndReportsBothFailures(String step) {
        MoveFailed first = new MoveFailed("test", "first");
        RuntimeException second = new IllegalStateException();
        departure.failures.putAll(Map.of("complete", first, step, second));

        assertSame(second, assertThrows(MoveBroken.class, departure::carryOut).getCause());
        assertEquals(List.of(first), List.of(second.getSuppressed()));
        assertEquals(DISCARD, departure.eventsAfter(step));
    }

    /** A homecoming can fail after its journal entry is written. The body must not resume then. */
    @Test
    void sourceStaysFrozenIfTheTargetCannotUndo() {
        FakeMove move = new FakeMove(MoveKind.HOMECOMING);
        move.canUndo = false;
        move.failures.put("record", new IllegalStateException());

        assertThrows(MoveBroken.class, move::carryOut);
        assertEquals("undo " + DISCARD, move.eventsAfter("record"));
    }

    private static void checkFailure(MoveKind kind, String event, Throwable failure, String expectedEvents) {
        FakeMove move = new FakeMove(kind);
        move.failures.put(event, failure);
        if (expectedEvents.equals(KEEP)) {
            assertSame(failure, assertThrows(MoveBroken.class, move::carryOut).getCause());
        } else {
            assertSame(failure, assertThrows(failure.getClass(), move::carryOut));
        }
        assertEquals(expectedEvents, move.eventsAfter(event));
    }
}
