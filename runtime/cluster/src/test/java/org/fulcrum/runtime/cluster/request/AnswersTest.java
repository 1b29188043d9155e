package org.fulcrum.runtime.cluster.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.OperatorException;
import org.junit.jupiter.api.Test;

class AnswersTest {
    @Test
    void refusalCrossesThreadsUnchanged() {
        OperatorException refusal = new OperatorException("no-node", "no node answers");
        assertSame(
                refusal,
                assertThrows(
                        OperatorException.class,
                        () -> Answers.await(Answers.onNewThread(() -> {
                            throw refusal;
                        }))));
    }

    @Test
    void unexpectedFailureIsAnInternalErrorThatNamesItsCause() {
        OperatorException error = assertThrows(
                OperatorException.class,
                () -> Answers.await(CompletableFuture.failedFuture(new IllegalStateException("closed"))));
        assertEquals("internal", error.code());
        assertEquals("java.lang.IllegalStateException: closed", error.getMessage());
    }
}
