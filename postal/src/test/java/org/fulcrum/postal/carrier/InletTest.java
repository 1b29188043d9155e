package org.fulcrum.postal.carrier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.postal.mailbox.Address;
import org.fulcrum.postal.mailbox.MailboxException;
import org.fulcrum.postal.mailbox.MailboxMemory;
import org.fulcrum.postal.mailbox.SparseMemory;
import org.fulcrum.postal.ring.RingException;
import org.fulcrum.postal.ring.RingMemory;
import org.junit.jupiter.api.Test;

/** Tests how an inlet tells a corrupt ring from a ring whose counters are moving. */
class InletTest {
    private static final Address SENDER = new Address("n1", 1, 1);
    private static final int RING = 4096;
    private static final Duration TRAFFIC = Duration.ofMillis(500);

    private final MailboxMemory mailbox = SparseMemory.mailbox(new Address("n2", 2, 2), RING);

    private Inlet open() throws MailboxException, RingException {
        return new Inlet(mailbox, SENDER, RING, word -> {});
    }

    /** Fills and empties the ring again and again, like an earlier stream and the owner. Returns the last position. */
    private static long fillAndEmpty(RingMemory ring, long first) {
        long position = first;
        long deadline = System.nanoTime() + TRAFFIC.toNanos();
        do {
            assertTrue(ring.moveTail(position, position + RING));
            assertTrue(ring.moveHead(position, position + RING));
            position += RING;
        } while (System.nanoTime() < deadline);
        return position;
    }

    @Test
    void opensWhileAnEarlierStreamWritesAndTheOwnerConsumes() throws Exception {
        long first = open().position();
        RingMemory ring = mailbox.incoming().ring(0);
        CompletableFuture<Long> traffic = CompletableFuture.supplyAsync(
                () -> fillAndEmpty(ring, first), task -> Thread.ofPlatform().start(task));
        long seen = first;
        while (!traffic.isDone()) {
            long position = open().position();
            assertTrue(position >= seen, "the position has gone back");
            seen = position;
        }
        assertEquals(traffic.get(), open().position());
    }

    @Test
    void tailThatStaysMoreThanOneRingAheadIsCorrupt() throws Exception {
        long first = open().position();
        assertTrue(mailbox.incoming().ring(0).moveTail(first, first + RING + 16));
        assertEquals(
                "invalid ring counters: head 4096 and then 4096, tail 8208, size 4096 bytes, last known tail 0",
                assertThrows(RingException.class, this::open).getMessage());
    }

    @Test
    void headBeyondTheTailIsCorrupt() throws Exception {
        long first = open().position();
        assertTrue(mailbox.incoming().ring(0).moveHead(first, first + 16));
        assertThrows(RingException.class, this::open);
    }
}
