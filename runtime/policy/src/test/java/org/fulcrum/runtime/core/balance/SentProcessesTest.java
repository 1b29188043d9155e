package org.fulcrum.runtime.core.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class SentProcessesTest {
    private static final long SENT_AT = 10_000;
    private static final ProcessView PROCESS = Clusters.process("x:1", "x", ProcessClass.NORMAL, 1, 100, 1);

    private final SentProcesses sent = new SentProcesses();

    private static KnownNode report(String node, long ageMillis) {
        return new KnownNode(Clusters.node(node, 4, 1, 2, 1000, 300), ageMillis, 1);
    }

    private double load(String node, long ageMillis, long nowMillis) {
        return sent.corrected(report(node, ageMillis), nowMillis).node().load();
    }

    @Test
    void sentProcessCountsAsLoadOnlyOnItsTarget() {
        sent.sent("n", PROCESS, SENT_AT);
        assertEquals(3, load("n", 0, SENT_AT));
        assertEquals(400, sent.corrected(report("n", 0), SENT_AT).node().memoryUsedBytes());
        assertEquals(2, load("other", 0, SENT_AT));
    }

    @Test
    void lateReportFromBeforeArrivalNeverIncludesProcess() {
        sent.sent("n", PROCESS, SENT_AT);
        long now = SENT_AT + 3 * SentProcesses.SETTLE_MILLIS;
        assertEquals(3, load("n", now - SENT_AT, now), "report from the moment of sending");
        assertEquals(3, load("n", now - SENT_AT - SentProcesses.SETTLE_MILLIS + 1, now), "report 1 ms too early");
        assertEquals(2, load("n", now - SENT_AT - SentProcesses.SETTLE_MILLIS, now));
    }

    @Test
    void movingProcessCountsUntilReportFromAfterItsArrival() {
        sent.sending("n", PROCESS, SENT_AT);
        long arrivedAt = SENT_AT + 100 * SentProcesses.SETTLE_MILLIS;
        assertEquals(3, load("n", 0, arrivedAt));
        sent.sent("n", PROCESS, arrivedAt);
        assertEquals(3, load("n", 0, arrivedAt + SentProcesses.SETTLE_MILLIS - 1));
        assertEquals(2, load("n", 0, arrivedAt + SentProcesses.SETTLE_MILLIS));
    }

    @Test
    void processSentTwiceCountsOnlyOnItsLastTarget() {
        sent.sent("n", PROCESS, SENT_AT);
        sent.sent("n", PROCESS, SENT_AT + 500);
        assertEquals(3, load("n", 0, SENT_AT + 500));
        sent.sent("other", PROCESS, SENT_AT + 600);
        assertEquals(2, load("n", 0, SENT_AT + 600));
        assertEquals(3, load("other", 0, SENT_AT + 600));
    }

    @Test
    void loadOfSeveralSentProcessesAddsUp() {
        for (int i = 0; i < 5; i++) {
            sent.sent("n", Clusters.process("x:" + i, "x", ProcessClass.NORMAL, 0.5, 1, 1), SENT_AT + i);
        }
        assertEquals(4.5, load("n", 0, SENT_AT + 10));
    }

    @Test
    void removedProcessNoLongerCounts() {
        sent.sent("n", PROCESS, SENT_AT);
        sent.remove("nobody:1");
        assertEquals(3, load("n", 0, SENT_AT));
        sent.remove(PROCESS.id());
        assertEquals(2, load("n", 0, SENT_AT));
    }
}
