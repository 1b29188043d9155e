package org.fulcrum.runtime.cluster.request;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.Envelope;

/**
 * Open questions to other nodes, and their timeouts. Thread-safe.
 *
 * <p>Each question needs an answer within {@link #ANSWER_TIMEOUT_MILLIS} (5 s). For a move, this first answer is
 * "accepted". The result of the move has no timeout, because a large process takes long. If a person has ordered the
 * move, its target has {@link #RESERVE_TIMEOUT_MILLIS} (20 s) to reserve a place. The program runs meanwhile, and a
 * busy node may be slow. An automatic move does not wait that long, because another node may be a better target. If the
 * asked member sends no news for at least 60 s, the question ends with an error. In a large cluster, this time is
 * longer.
 */
final class OpenQuestions {
    /** Timeout for the first answer to a question, in milliseconds. */
    static final long ANSWER_TIMEOUT_MILLIS = 5_000;

    /** Timeout for the answer whether a node reserves a place for a move that a person has ordered, in milliseconds. */
    private static final long RESERVE_TIMEOUT_MILLIS = 20_000;

    /** Max number of open questions: 256 to other members, and 256 from other members. */
    static final int MAX_QUESTIONS = 256;

    private final Map<Long, OpenQuestion> questions = new ConcurrentHashMap<>();

    /**
     * An open question. A question that fails ends with an {@link ControlMessage.ErrorAnswer}.
     *
     * @param node the asked node
     * @param firstAnswer completed with the first answer; for a move, it states that the move was accepted
     * @param finalAnswer completed with the final answer; for a move, it has the result; for other questions, it is the
     *     first answer
     * @param obstacle why the last connection to the node has failed; empty if none has failed
     */
    record OpenQuestion(
            String node,
            Envelope request,
            CompletableFuture<ControlMessage.Answer> firstAnswer,
            CompletableFuture<ControlMessage.Answer> finalAnswer,
            AtomicReference<String> obstacle) {
        long id() {
            return request.question().id();
        }

        void receive(ControlMessage.Answer answer) {
            firstAnswer.complete(answer);
            if (!(answer instanceof ControlMessage.MoveAccepted)) {
                finalAnswer.complete(answer);
            }
        }

        void fail(String code, String text) {
            receive(new ControlMessage.ErrorAnswer(id(), code, text));
        }
    }

    /** Stores a new question to a node, and starts its timeout. */
    OpenQuestion create(String node, Envelope request) throws OperatorException {
        if (questions.size() >= MAX_QUESTIONS) {
            throw new OperatorException(
                    "busy", MAX_QUESTIONS + " questions to other nodes are already open; try again later");
        }
        OpenQuestion open = new OpenQuestion(
                node, request, new CompletableFuture<>(), new CompletableFuture<>(), new AtomicReference<>(""));
        questions.put(open.id(), open);
        long timeoutMillis = timeoutMillis(request.question());
        CompletableFuture<?> unusedEnd = open.finalAnswer().thenRun(() -> questions.remove(open.id()));
        CompletableFuture<?> unusedTimer = open.firstAnswer()
                .orTimeout(timeoutMillis, TimeUnit.MILLISECONDS)
                .whenComplete((answer, late) -> {
                    if (late != null) {
                        String obstacle = String.valueOf(open.obstacle().get());
                        open.fail(
                                "no-answer",
                                "node " + node + " did not answer within " + timeoutMillis / 1000 + " s"
                                        + (obstacle.isEmpty() ? "" : ": " + obstacle));
                    }
                });
        return open;
    }

    /** Returns how long a question waits for its first answer, in milliseconds. */
    static long timeoutMillis(ControlMessage.Question question) {
        return question instanceof ControlMessage.ReserveQuestion reserve
                        && reserve.request().moveId() != 0
                        && reserve.request().motive().isEmpty()
                ? RESERVE_TIMEOUT_MILLIS
                : ANSWER_TIMEOUT_MILLIS;
    }

    /** Ends all open questions to the matching nodes with an error. */
    void endAll(Predicate<String> nodes, String code, String text) {
        for (OpenQuestion question : questions.values()) {
            if (nodes.test(question.node())) {
                question.fail(code, question.node() + ": " + text);
            }
        }
    }

    /** Waits for the answer of a node. The question itself ends with an error when its timeout expires. */
    static <T> T await(String node, CompletableFuture<T> reply) throws OperatorException {
        try {
            return reply.get(RESERVE_TIMEOUT_MILLIS + 1000, TimeUnit.MILLISECONDS);
        } catch (ExecutionException failed) {
            throw Answers.errorOf(failed);
        } catch (TimeoutException late) {
            throw new OperatorException("no-answer", "node " + node + " did not answer");
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new OperatorException("interrupted", "stopped while waiting for node " + node);
        }
    }
}
