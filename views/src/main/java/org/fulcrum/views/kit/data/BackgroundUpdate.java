package org.fulcrum.views.kit.data;

import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Computes the content of a screen off the JavaFX thread, one computation at a time. Requests during a computation
 * cause a single further computation. Must be used on the JavaFX thread.
 *
 * @param <T> type of the content
 */
public final class BackgroundUpdate<T> {
    private final Executor fxThread;
    private final Executor background;
    private final Supplier<Supplier<T>> prepare;
    private final Consumer<T> show;
    private boolean running;
    private boolean requested;

    /**
     * Creates an idle update.
     *
     * @param prepare reads the inputs on the JavaFX thread, and returns the computation
     * @param show receives the result on the JavaFX thread
     */
    public BackgroundUpdate(Executor fxThread, Executor background, Supplier<Supplier<T>> prepare, Consumer<T> show) {
        this.fxThread = fxThread;
        this.background = background;
        this.prepare = prepare;
        this.show = show;
    }

    /** Starts a computation now, or after the running computation. */
    public void request() {
        requested = running;
        if (!running) {
            Supplier<T> computation = prepare.get();
            running = true;
            background.execute(() -> compute(computation));
        }
    }

    private void compute(Supplier<T> computation) {
        try {
            T result = computation.get();
            fxThread.execute(() -> show.accept(result));
        } finally {
            fxThread.execute(this::finished);
        }
    }

    private void finished() {
        running = false;
        if (requested) {
            request();
        }
    }
}
