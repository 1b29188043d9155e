package org.fulcrum.views.map.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JobOptions;
import org.fulcrum.views.kit.data.Answer;
import org.fulcrum.views.kit.data.JobCommands;
import org.fulcrum.views.kit.data.JobEntry;

/**
 * Requests preflight checks, and stores each result for {@value #MAX_AGE_MILLIS} ms. So a node is asked only once while
 * the mouse pointer moves over several cards. A pending request is not sent again. After a move, a process has a new
 * epoch, and old results are not used.
 */
final class PreflightCache {
    /** Time for which a result is reused, in milliseconds. */
    static final long MAX_AGE_MILLIS = 3_000;

    /** Timeout for a preflight check, in milliseconds. */
    static final long TIMEOUT_MILLIS = 10_000;

    private static final int MAX_ENTRIES = 512;

    /** {@code subject} is the key of a process or a job. */
    private record Question(Object subject, long epoch, String node) {}

    private static final class Entry {
        private final List<Consumer<Preflight>> listeners = new ArrayList<>();
        private Preflight answer = new Preflight.Checking();
        private long answeredAt;
    }

    private final Operator operator;
    private final Executor fxThread;
    private final LongSupplier clockMillis;
    private final Map<Question, Entry> entries = new HashMap<>();

    PreflightCache(Operator operator, Executor fxThread, LongSupplier clockMillis) {
        this.operator = operator;
        this.fxThread = fxThread;
        this.clockMillis = clockMillis;
    }

    /**
     * Calls the listener immediately with the current state. If the check is not complete, calls the listener again
     * with the result.
     */
    void request(ProcessSnapshot process, String node, Consumer<Preflight> listener) {
        if (process.node().equals(node)) {
            listener.accept(new Preflight.SameNode());
            return;
        }
        request(
                new Question(process.key(), process.epoch(), node),
                () -> operator.explain(process.key(), new Destination.Node(node)),
                listener);
    }

    /** Does the same for a new home of a job. The check of a hibernation is for all parts. */
    void request(JobEntry job, String node, Consumer<Preflight> listener) {
        if (job.home().equals(node)) {
            listener.accept(new Preflight.SameNode());
            return;
        }
        JobKey key = job.job().key();
        Destination to = Destination.parse(node);
        request(
                new Question(key, 0, node),
                () -> to.equals(JobCommands.STORAGE)
                        ? operator.jobs().send(job.order(new JobAction.Explain(Optional.of(to), JobOptions.NONE)))
                        : operator.jobs().explain(key, to),
                listener);
    }

    private void request(Question question, Supplier<CompletableFuture<Verdict>> ask, Consumer<Preflight> listener) {
        Entry entry = entries.get(question);
        if (entry == null || outdated(entry)) {
            entry = startCheck(question, ask.get());
        }
        listener.accept(entry.answer);
        if (entry.answer instanceof Preflight.Checking) {
            entry.listeners.add(listener);
        }
    }

    private boolean outdated(Entry entry) {
        return !(entry.answer instanceof Preflight.Checking)
                && clockMillis.getAsLong() - entry.answeredAt >= MAX_AGE_MILLIS;
    }

    private Entry startCheck(Question question, CompletableFuture<Verdict> answer) {
        if (entries.size() >= MAX_ENTRIES) {
            entries.values().removeIf(entry -> !(entry.answer instanceof Preflight.Checking));
        }
        Entry entry = new Entry();
        entries.put(question, entry);
        CompletableFuture<Verdict> verdictRequest = answer.copy().orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        Answer.deliver(
                verdictRequest,
                fxThread,
                verdict -> complete(entry, new Preflight.Answered(verdict)),
                why -> complete(entry, new Preflight.Unanswered(why)));
        return entry;
    }

    private void complete(Entry entry, Preflight answer) {
        entry.answer = answer;
        entry.answeredAt = clockMillis.getAsLong();
        List<Consumer<Preflight>> waiting = List.copyOf(entry.listeners);
        entry.listeners.clear();
        waiting.forEach(listener -> listener.accept(entry.answer));
    }
}
