package org.fulcrum.runtime.cluster.request;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.fulcrum.runtime.api.OperatorException;

/** Passes the errors of questions and orders between threads. */
public final class Answers {
    /** Work that waits for nodes. */
    public interface Work<T> {
        /** Returns the result, or throws the refusal. */
        T run() throws OperatorException;
    }

    private Answers() {}

    /** Returns the error for the cause of a failed answer. An unexpected cause gets the code {@code internal}. */
    public static OperatorException errorOf(Exception failedAnswer) {
        return failedAnswer.getCause() instanceof OperatorException known
                ? known
                : new OperatorException("internal", String.valueOf(failedAnswer.getCause()));
    }

    /** Waits for an answer without a timeout, and throws its error. */
    public static <T> T await(CompletableFuture<T> answer) throws OperatorException {
        try {
            return answer.join();
        } catch (CompletionException failed) {
            throw errorOf(failed);
        }
    }

    /** Does work on a virtual thread. The future fails with an {@link OperatorException}. */
    public static <T> CompletableFuture<T> onNewThread(Work<T> work) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return work.run();
                    } catch (OperatorException refused) {
                        throw new CompletionException(refused);
                    } catch (RuntimeException failed) {
                        throw new CompletionException(new OperatorException("internal", failed.toString()));
                    }
                },
                Thread::startVirtualThread);
    }
}
