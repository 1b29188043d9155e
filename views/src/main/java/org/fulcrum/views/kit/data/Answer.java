package org.fulcrum.views.kit.data;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.PlainText;
import org.jspecify.annotations.Nullable;

/** Calls a method on the JavaFX thread when the runtime has answered a request, or when the request has failed. */
public final class Answer {
    private Answer() {}

    /**
     * Calls {@code answered} or {@code failed} when the future is complete. If one of these two methods throws an
     * exception, the exception is not lost. The uncaught-exception handler of the JavaFX thread receives it.
     *
     * @param fxThread executor that runs tasks on the JavaFX thread
     * @param answered called with the value of the future
     * @param failed called with the cause, as text for the user, if the future has failed
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the methods below receive each result and failure
    public static <T> void deliver(
            CompletableFuture<T> future, Executor fxThread, Consumer<T> answered, Consumer<String> failed) {
        future.whenComplete((value, failure) -> fxThread.execute(() -> {
            if (failure == null) {
                answered.accept(value);
            } else {
                failed.accept(errorText(failure));
            }
        }));
    }

    private static String errorText(@Nullable Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof TimeoutException) {
            return "the request timed out";
        }
        String message = cause == null ? null : cause.getMessage();
        return PlainText.of(message == null || message.isBlank() ? String.valueOf(cause) : message);
    }
}
