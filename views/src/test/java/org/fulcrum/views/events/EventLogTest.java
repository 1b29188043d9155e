package org.fulcrum.views.events;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.fulcrum.runtime.api.operator.Archive;
import org.fulcrum.views.ManualClock;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedArchive;
import org.junit.jupiter.api.Test;

class EventLogTest {
    private final ScriptedArchive archive = new ScriptedArchive();
    private final ManualClock clock = new ManualClock();
    private final EventLog log = new EventLog(archive, Archive.EVENT_AGE, clock, Runnable::run, () -> {});

    private void refreshAfter(long seconds) {
        clock.advanceSeconds(seconds);
        log.refreshIfDue();
    }

    @Test
    void laterRequestsFetchOnlyRecentEventsAndDuplicateNothing() {
        archive.events.addAll(List.of(ScriptedArchive.move(5_000, 1, "n2"), ScriptedArchive.move(10, 2, "n2")));
        refreshAfter(0);
        archive.events.add(ScriptedArchive.move(-1, 3, "n2"));
        refreshAfter(2);
        refreshAfter(1);
        assertEquals(archive.events, log.events());
        assertEquals(
                List.of(Samples.TAKEN_AT.minus(Archive.EVENT_AGE), Samples.TAKEN_AT.minusSeconds(120)),
                archive.eventRequests);
    }

    @Test
    void oldEventsOfASilentNodeAppearWhenTheNodeAnswersAgain() {
        archive.events.add(ScriptedArchive.move(5_000, 1, "n2"));
        archive.silentNodes.add("n1");
        refreshAfter(0);
        assertEquals("Events may be missing: n1 did not answer.", log.warning());
        archive.silentNodes.clear();
        refreshAfter(3);
        refreshAfter(3);
        assertEquals(archive.events, log.events());
        assertEquals("", log.warning());
    }

    @Test
    void aFailedRequestLeavesTheEventsAndShowsItsCause() {
        archive.events.add(ScriptedArchive.move(10, 1, "n2"));
        refreshAfter(0);
        archive.unreachable = true;
        refreshAfter(3);
        assertEquals(archive.events, log.events());
        assertEquals("Cannot read the events: no node answers. The console tries again.", log.warning());
    }
}
