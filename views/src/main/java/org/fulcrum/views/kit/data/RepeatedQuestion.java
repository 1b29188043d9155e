package org.fulcrum.views.kit.data;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Repeats a question of a screen while the screen is shown. Must be used on the JavaFX thread. */
public final class RepeatedQuestion {
    /** Min time between an answer and the next question. */
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private final Clock clock;
    private final Executor fxThread;
    private Instant answeredAt = Instant.EPOCH;
    private boolean isOpen;

    /** Creates a question that is due. */
    public RepeatedQuestion(Clock clock, Executor fxThread) {
        this.clock = clock;
        this.fxThread = fxThread;
    }

    /** Asks, unless an answer is awaited or recent. */
    public <T> void askIfDue(Supplier<CompletableFuture<T>> question, Consumer<T> answered, Consumer<String> failed) {
        if (!isOpen && Duration.between(answeredAt, clock.instant()).abs().compareTo(INTERVAL) >= 0) {
            isOpen = true;
            Answer.deliver(
                    question.get(),
                    fxThread,
                    answer -> end(() -> answered.accept(answer)),
                    cause -> end(() -> failed.accept(cause)));
        }
    }

    private void end(Runnable listener) {
        isOpen = false;
        answeredAt = clock.instant();
        listener.run();
    }
}
