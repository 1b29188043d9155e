package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.request.JsonText;
import org.fulcrum.runtime.cluster.json.ApiJson;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Role;

/** Builds the answers to local callers, and waits for the results that they need. */
final class LocalReplies {
    private static final long TIMEOUT_SECONDS = 15;

    private LocalReplies() {}

    /** Returns the answer to a successful request, with one named value. */
    static JsonObject ok(String name, JsonElement value) {
        JsonObject json = new JsonObject();
        json.addProperty("ok", true);
        json.add(name, value);
        return json;
    }

    /** Returns the answer to an accepted move. The result is empty if the caller does not wait. */
    static JsonObject move(Optional<MoveResult> result) {
        JsonObject answer = new JsonObject();
        answer.addProperty("ok", result.map(MoveResult::succeeded).orElse(true));
        answer.addProperty("accepted", true);
        result.ifPresent(r -> answer.add("result", SnapshotJson.result(r)));
        return answer;
    }

    /** Returns the answer that a command finds when its own job continues from an image. */
    static JsonObject frozenMove(boolean isDone, String text) {
        JsonObject result = new JsonObject();
        result.addProperty("outcome", isDone ? "resumed" : "rolled-back");
        result.addProperty("text", text);
        result.add("warnings", new JsonArray());
        JsonObject answer = ok("result", result);
        answer.addProperty("ok", isDone);
        answer.addProperty("accepted", true);
        return answer;
    }

    /** Waits for a result. Throws an error if there is no result after 15 s. */
    static <T> T await(CompletableFuture<T> answer) throws OperatorException {
        return awaitAtMost(answer, TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS))
                .orElseThrow(() -> new OperatorException(
                        "no-answer",
                        "no answer within " + TIMEOUT_SECONDS + " s; the request may still be carried out"));
    }

    /** Waits for a result whose steps have their own timeouts. */
    static <T> T awaitEnd(CompletableFuture<T> answer) throws OperatorException {
        return awaitAtMost(answer, Long.MAX_VALUE).orElseThrow();
    }

    /** Waits up to {@code millis} for a result. Returns empty if there is no result by then. */
    static <T> Optional<T> awaitAtMost(CompletableFuture<T> answer, long millis) throws OperatorException {
        try {
            return Optional.of(answer.get(millis, TimeUnit.MILLISECONDS));
        } catch (TimeoutException notYet) {
            return Optional.empty();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new OperatorException("stopping", "the node is stopping");
        } catch (ExecutionException failed) {
            throw Answers.errorOf(failed);
        }
    }

    /** Adds the caller, so that a command can find the caller's own programs. */
    static void addCaller(JsonObject answer, Caller caller) {
        answer.addProperty("caller", caller.name());
        answer.addProperty("isOperator", caller.role().includes(Role.OPERATOR));
    }

    /** Adds a line that the command prints on standard error. */
    static void addWarning(JsonObject answer, String line) {
        if (!answer.has("warnings")) {
            answer.add("warnings", new JsonArray());
        }
        answer.getAsJsonArray("warnings").add(line);
    }

    /** Returns a successful answer with the JSON of a request's result. */
    static JsonObject withResult(String name, Object result) {
        return ok(name, result instanceof JsonText(String json) ? JsonParser.parseString(json) : ApiJson.write(result));
    }
}
