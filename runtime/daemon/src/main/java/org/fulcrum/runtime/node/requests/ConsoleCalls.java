package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonObject;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.runtime.cluster.json.ApiJson;
import org.fulcrum.runtime.cluster.json.RequestJson;

/**
 * Handles the verb {@code console}, with which a console at the local socket gets snapshots and sends requests. The
 * answer is the complete value, as {@link ApiJson} writes it. The commands read events in the same way.
 */
final class ConsoleCalls {
    private ConsoleCalls() {}

    static JsonObject answer(Operator operator, RequestFields fields, String self) throws OperatorException {
        String call = fields.text("call");
        CompletableFuture<?> pending = switch (call) {
            case "snapshot" -> CompletableFuture.completedFuture(operator.snapshot());
            case "request" ->
                operator.send(
                        fields.optionalText("node"),
                        RequestJson.read(fields.optionalText("request").orElse("")));
            case "events" -> operator.archive().events(fields.time("since"));
            default -> Release04Calls.answer(call, operator, fields, self);
        };
        // Each step of a move has its own timeout, so the wait needs none.
        return LocalReplies.withResult("value", LocalReplies.awaitEnd(pending));
    }
}
