package org.fulcrum.runtime.mailbox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.fulcrum.postal.mailbox.Address;
import org.fulcrum.runtime.security.Identity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(20)
class MailboxSurveyTest {
    private static final long TIMEOUT_NANOS = 10_000_000_000L;
    private static final MailboxQuery QUERY =
            new MailboxQuery(new Address("a", 10, 1), new Address("b", 20, 2), "a", 0, Identity.node("a", "a"));

    @Test
    void searchThatWaitsForAnotherSurveyUsesItsResult() throws Exception {
        AtomicInteger surveys = new AtomicInteger();
        CompletableFuture<MailboxLocation> answer = new CompletableFuture<>();
        MailboxSurvey survey = new MailboxSurvey((_, _) -> answer.join(), () -> {
            surveys.incrementAndGet();
            return List.of("c");
        });
        List<FutureTask<MailboxSurvey.Result>> searches = Stream.generate(
                        () -> new FutureTask<>(() -> survey.find(QUERY, TIMEOUT_NANOS)))
                .limit(2)
                .toList();
        for (FutureTask<MailboxSurvey.Result> search : searches) {
            Thread thread = Thread.ofPlatform().daemon().start(search);
            while (surveys.get() == 0 || thread.getState() == Thread.State.RUNNABLE) {
                Thread.sleep(1);
            }
        }

        answer.complete(MailboxLocation.elsewhere("c"));

        for (FutureTask<MailboxSurvey.Result> search : searches) {
            assertEquals(Optional.of("c"), search.get().node());
        }
        assertEquals(1, surveys.get());
    }
}
