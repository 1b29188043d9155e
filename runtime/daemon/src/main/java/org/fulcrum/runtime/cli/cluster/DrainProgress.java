package org.fulcrum.runtime.cli.cluster;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.cli.text.Tables;

/** Notices that a drain makes no progress, so that a command does not wait for it without end. */
final class DrainProgress {
    static final long STALL_SECONDS = 60;

    private static final long GRACE_SECONDS = 3;

    private final String node;
    private int fewestLeft = Integer.MAX_VALUE;
    private long progressNanos;

    DrainProgress(String node, long startNanos) {
        this.node = node;
        progressNanos = startNanos;
    }

    /**
     * Returns whether the number of programs on the node has not reached a new low for 60 s, and no memory is being
     * sent.
     *
     * @param standing the availability of the node in a snapshot
     * @param moves the activities of the same snapshot
     */
    boolean hasStalled(JsonObject standing, JsonArray moves, long nowNanos) {
        int left = standing.get("left").getAsInt();
        if (left < fewestLeft) {
            fewestLeft = left;
            progressNanos = nowNanos;
        }
        if (TimeUnit.NANOSECONDS.toSeconds(nowNanos - progressNanos) < STALL_SECONDS) {
            return false;
        }
        // The end of a long move is reported a moment before the new number of programs.
        if (moves.asList().stream().map(JsonElement::getAsJsonObject).anyMatch(this::isLongMove)) {
            progressNanos = nowNanos - TimeUnit.SECONDS.toNanos(STALL_SECONDS - GRACE_SECONDS);
            return false;
        }
        return true;
    }

    private boolean isLongMove(JsonObject move) {
        return Tables.text(move, "from").equals(node)
                && move.get("result").isJsonNull()
                && move.get("bytesTotal").getAsLong() > 0
                && move.get("ageMillis").getAsLong() > TimeUnit.SECONDS.toMillis(GRACE_SECONDS);
    }
}
