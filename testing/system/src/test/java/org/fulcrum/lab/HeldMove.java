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
import org.fulcrum.runtime.move.steps.FaultPoint;

/** A move of a program whose home is n1. The move waits at a fault point until the test finishes it. */
public final class HeldMove {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Path heldFile;
    private final CompletableFuture<JsonObject> result;

    /** Starts the move, and returns when it has reached the point. */
    public HeldMove(Lab lab, int pid, String target, FaultPoint point) {
        LabNode home = LabNode.of(lab, "n1");
        NodeRuntime runtime = new NodeRuntime(lab, "n1");
        heldFile = runtime.heldFile();
        runtime.setFaultPoint(point.name(), "hold");
        result = CompletableFuture.supplyAsync(() -> home.migrateWhenReady(pid, target), Lab.OWN_THREAD);
        Waits.until("the move reaches " + point, TIMEOUT, () -> Files.exists(heldFile) || result.isDone());
        assertFalse(result.isDone(), () -> "the move ended before it reached " + point + ": " + result.join());
    }

    /** Lets the move continue, and checks that it succeeds. */
    public void finish() throws IOException {
        JsonObject answer = resume();
        assertEquals("moved", answer.get("outcome").getAsString(), answer::toString);
    }

    /** Lets the move continue, and returns its result. */
    public JsonObject resume() throws IOException {
        Files.delete(heldFile);
        return result.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }
}
