package org.fulcrum.runtime.mailbox;

import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.OperatorException;

/** Asks the whole site for a mailbox whose address no longer leads to its owner. Thread-safe. */
final class MailboxSurvey {
    private static final int MAX_ASKED_AT_ONCE = 64;
    private static final int MAX_LIKELY_NODES = 8;

    /** Asks one node. */
    interface Question {
        MailboxLocation ask(String node, MailboxQuery query) throws OperatorException;
    }

    /**
     * The result of a survey.
     *
     * @param node a node that has the mailbox or knows its owner
     * @param isComplete whether all nodes have answered, and none has seen the owner leave
     */
    record Result(Optional<String> node, boolean isComplete) {}

    private final Question question;
    private final Supplier<List<String>> nodes;
    private final Deque<String> likelyNodes = new ConcurrentLinkedDeque<>();
    private final ReentrantLock askingAll = new ReentrantLock();

    MailboxSurvey(Question question, Supplier<List<String>> nodes) {
        this.question = question;
        this.nodes = nodes;
    }

    /** The ranks of a job search at the same time. Only the first asks all nodes, and the others use its result. */
    Result find(MailboxQuery query, long timeoutNanos) throws InterruptedException {
        List<String> asked = List.copyOf(likelyNodes);
        Result likely = among(asked, query, timeoutNanos);
        if (likely.node().isPresent()) {
            return likely;
        }
        askingAll.lockInterruptibly();
        try {
            Result foundMeanwhile = among(
                    likelyNodes.stream().filter(node -> !asked.contains(node)).toList(), query, timeoutNanos);
            if (foundMeanwhile.node().isPresent()) {
                return foundMeanwhile;
            }
            Result result = among(
                    Stream.concat(likelyNodes.stream(), nodes.get().stream())
                            .distinct()
                            .toList(),
                    query,
                    timeoutNanos);
            result.node().ifPresent(this::remember);
            return result;
        } finally {
            askingAll.unlock();
        }
    }

    /** Asks one node. Returns nothing if that node does not answer in time. */
    Optional<MailboxLocation> ask(String node, MailboxQuery query, long timeoutNanos) throws InterruptedException {
        FutureTask<MailboxLocation> answer = new FutureTask<>(() -> question.ask(node, query));
        Thread.startVirtualThread(answer);
        try {
            return Optional.of(answer.get(timeoutNanos, TimeUnit.NANOSECONDS));
        } catch (ExecutionException | TimeoutException silent) {
            return Optional.empty();
        }
    }

    private void remember(String node) {
        likelyNodes.remove(node);
        likelyNodes.addFirst(node);
        if (likelyNodes.size() > MAX_LIKELY_NODES) {
            likelyNodes.removeLast();
        }
    }

    private Result among(List<String> names, MailboxQuery query, long timeoutNanos) throws InterruptedException {
        boolean isComplete = true;
        for (List<String> batch :
                names.stream().gather(Gatherers.windowFixed(MAX_ASKED_AT_ONCE)).toList()) {
            BlockingQueue<Result> answers = new LinkedBlockingQueue<>();
            batch.forEach(node -> Thread.startVirtualThread(() -> answers.add(judge(node, query))));
            for (int i = 0; i < batch.size(); i++) {
                Result answer = answers.poll(timeoutNanos, TimeUnit.NANOSECONDS);
                if (answer == null) {
                    isComplete = false;
                    break;
                }
                if (answer.node().isPresent()) {
                    return answer;
                }
                isComplete &= answer.isComplete();
            }
        }
        return new Result(Optional.empty(), isComplete);
    }

    private Result judge(String node, MailboxQuery query) {
        try {
            MailboxLocation location = question.ask(node, query);
            boolean knows = !location.isDisowned() && location.code() != MailboxLocation.Code.UNKNOWN;
            return new Result(
                    Optional.of(node).filter(_ -> knows),
                    location.node().isEmpty() || location.node().equals(node));
        } catch (OperatorException | RuntimeException silent) {
            likelyNodes.remove(node);
            return new Result(Optional.empty(), false);
        }
    }
}
