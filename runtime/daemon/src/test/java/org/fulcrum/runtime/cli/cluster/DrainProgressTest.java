package org.fulcrum.runtime.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests when {@code drain --wait} stops waiting. */
class DrainProgressTest {
    private static final String LARGE_MOVE = "[{from: n2, result: null, bytesTotal: 99000000000, ageMillis: 70000}]";

    private final DrainProgress progress = new DrainProgress("n2", 0);

    private boolean hasStalled(int second, int left, String moves) {
        JsonObject standing = new JsonObject();
        standing.addProperty("left", left);
        return progress.hasStalled(
                standing, JsonParser.parseString(moves).getAsJsonArray(), TimeUnit.SECONDS.toNanos(second));
    }

    @Test
    void drainStallsOneMinuteAfterLastProgramHasLeft() {
        assertFalse(hasStalled(0, 9, "[]"));
        assertFalse(hasStalled(59, 8, "[]"));
        assertFalse(hasStalled(100, 9, "[]"), "a program has come home");
        assertFalse(hasStalled(118, 8, "[]"));
        assertTrue(hasStalled(119, 8, "[]"));
    }

    @Test
    void drainDoesNotStallWhileLargeProgramIsSent() {
        assertFalse(hasStalled(0, 1, "[]"));
        assertFalse(hasStalled(600, 1, LARGE_MOVE));
        assertFalse(hasStalled(602, 1, "[]"));
        assertTrue(hasStalled(603, 1, "[]"));
    }
}
