package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.core.balance.MoveLimits;
import org.fulcrum.runtime.member.socket.VerbHandler;
import org.fulcrum.runtime.node.operator.ClusterOperator;

/** Answers a local caller that has ordered the move of a process or a job, and shows it the progress. */
record MoveReply(ClusterOperator operator, RequestFields fields, VerbHandler.Progress progress) {
    private static final long PROGRESS_MILLIS = 500;
    private static final long NO_WAIT_MILLIS = 300;

    /** Returns the wanted pause of a request; 0 if it names none. */
    static int pauseMillis(RequestFields fields) throws OperatorException {
        int millis = fields.optionalText("pauseMillis").isPresent() ? fields.number("pauseMillis") : 0;
        if (millis > MoveLimits.MAX_PAUSE_MILLIS) {
            throw new OperatorException("bad-request", "the wanted pause can be at most 1 h");
        }
        return millis;
    }

    /** Returns a reply that sends no progress while a condition holds. */
    MoveReply silentWhile(BooleanSupplier isSilent) {
        return new MoveReply(operator, fields, line -> {
            if (!isSilent.getAsBoolean()) {
                progress.send(line);
            }
        });
    }

    /** Returns the answer about the move of a process. */
    JsonObject await(ProcessKey process, CompletableFuture<MoveResult> pending) throws OperatorException, IOException {
        return await(move -> move.process().equals(process), pending);
    }

    /** Returns the answer. {@code isMeant} finds the move among all moves. */
    JsonObject await(Predicate<Activity> isMeant, CompletableFuture<MoveResult> pending)
            throws OperatorException, IOException {
        boolean waits = fields.optionalText("wait").map("true"::equals).orElse(true);
        Optional<MoveResult> result = LocalReplies.awaitAtMost(pending, waits ? PROGRESS_MILLIS : NO_WAIT_MILLIS);
        while (waits && result.isEmpty()) {
            progress.send(progressLine(isMeant));
            result = LocalReplies.awaitAtMost(pending, PROGRESS_MILLIS);
        }
        return LocalReplies.move(result);
    }

    private JsonObject progressLine(Predicate<Activity> isMeant) {
        JsonObject line = new JsonObject();
        line.add(
                "progress",
                operator.snapshot().activities().stream()
                        .filter(a -> isMeant.test(a) && a.result().isEmpty())
                        .findFirst()
                        .map(SnapshotJson::activity)
                        .orElseGet(JsonObject::new));
        return line;
    }
}
