package org.fulcrum.runtime.core.residency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.fulcrum.runtime.core.residency.HostedBody.AfterBreak;
import org.fulcrum.runtime.core.residency.HostedBody.State;
import org.junit.jupiter.api.Test;

/** Tests the decisions of a host about a body. */
class HostedBodyTest {
    private static final long FIRST_LINE = 0;
    private static final long SECOND_LINE = 1000;
    private static final long THIRD_LINE = 2000;

    private final HostedBody body = new HostedBody();

    private void startBody() {
        assertTrue(body.markBuilt());
        assertTrue(body.run());
    }

    @Test
    void bodyThatNeverRanEndsWhenItsLineBreaks() {
        assertTrue(body.markBuilt());
        assertEquals(AfterBreak.END, body.lineBroke(FIRST_LINE));
        assertFalse(body.reattach(SECOND_LINE), "no journal can contain a body that never ran");
    }

    @Test
    void runningBodyWaitsForHomeNodeUntilTimeout() {
        startBody();
        assertEquals(AfterBreak.WAIT, body.lineBroke(FIRST_LINE));
        assertTrue(body.endIfDisconnected(FIRST_LINE));
        assertFalse(body.reattach(SECOND_LINE));
    }

    @Test
    void homeNodeThatReconnectsInTimeKeepsBody() {
        startBody();
        body.lineBroke(FIRST_LINE);
        assertTrue(body.reattach(SECOND_LINE));
        assertFalse(body.endIfDisconnected(FIRST_LINE));
        assertEquals(AfterBreak.NOTHING, body.lineBroke(FIRST_LINE));
        assertEquals(State.RUNNING, body.state());
    }

    @Test
    void bodyRejectsLineOlderThanCurrentOne() {
        startBody();
        assertTrue(body.reattach(THIRD_LINE));
        assertFalse(body.reattach(SECOND_LINE), "the runtime with the older line is dead");
        assertTrue(body.acceptsOrdersFrom(THIRD_LINE));
    }

    @Test
    void ordersFromOldLineAreIgnored() {
        startBody();
        assertTrue(body.reattach(SECOND_LINE));
        assertFalse(body.stop(FIRST_LINE));
        assertFalse(body.isFrozen());
        assertFalse(body.acceptsOrdersFrom(FIRST_LINE));
    }

    @Test
    void resumeOrderDoesNotUndoLaterStop() {
        startBody();
        assertTrue(body.stop(FIRST_LINE));
        int firstStop = body.stopCount();
        assertTrue(body.stop(FIRST_LINE), "the next move began before the body resumed");
        body.thaw(firstStop);
        assertTrue(body.isFrozen());
        body.thaw(body.stopCount());
        assertEquals(State.RUNNING, body.state());
    }

    @Test
    void newHomeNodeMayHaveAnyLineAndSilencesTheFormerOne() {
        startBody();
        assertTrue(body.reattach(THIRD_LINE));
        assertTrue(body.stop(THIRD_LINE));
        assertTrue(body.changeHome(body.stopCount()));
        assertFalse(body.acceptsOrdersFrom(THIRD_LINE));
        assertEquals(AfterBreak.NOTHING, body.lineBroke(THIRD_LINE));
        assertTrue(body.reattach(SECOND_LINE));
        assertTrue(body.isFrozen());
    }

    @Test
    void offerToANewHomeNodeEndsWhenTheBodyResumes() {
        startBody();
        assertTrue(body.stop(FIRST_LINE));
        int offer = body.stopCount();
        body.thaw(offer);
        assertFalse(body.changeHome(offer));
        assertTrue(body.stop(FIRST_LINE));
        assertFalse(body.changeHome(offer), "the body has run since the offer");
        assertTrue(body.acceptsOrdersFrom(FIRST_LINE));
    }
}
