package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.move.FaultPoint;

/** A move of a program whose home is n1. The move waits at a fault point until the test finishes it. */
final class HeldMove {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Path heldFile;
    private final CompletableFuture<JsonObject> result;

    /** Starts the move, and returns when it has reached the point. */
    HeldMove(Lab lab, int pid, String target, FaultPoint point) {
        LabNode home = LabNode.of(lab, "n1");
        heldFile = home.file("/run/fulcrum/faults/held");
        new NodeRuntime(lab, "n1").setFaultPoint(point.name(), "hold");
        result = CompletableFuture.supplyAsync(
                () -> request(home, pid, target), task -> Thread.ofVirtual().start(task));
        Waits.until("the move reaches " + point, TIMEOUT, () -> Files.exists(heldFile) || result.isDone());
        assertFalse(result.isDone(), () -> "the move ended before it reached " + point + ": " + result.join());
    }

    /** Repeats the request while the previous move of the program is still ending. */
    private static JsonObject request(LabNode home, int pid, String target) {
        JsonObject answer;
        do {
            answer = home.migrate(pid, target).getAsJsonObject("result");
        } while (answer.toString().contains("not-now"));
        return answer;
    }

    /** Lets the move continue, and checks that it succeeds. */
    void finish() throws IOException {
        Files.delete(heldFile);
        JsonObject answer =
                result.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
        assertEquals("moved", answer.get("outcome").getAsString(), answer::toString);
    }
}
