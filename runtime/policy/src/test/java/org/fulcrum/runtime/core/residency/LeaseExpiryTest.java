package org.fulcrum.runtime.core.residency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Visits all states of a guard, its keeper and a watching node, in ticks of one second. A renewal or a listing may be
 * delayed for any time, and a renewal may still arrive after the death of its job.
 */
class LeaseExpiryTest {
    private static final int TIMEOUT = 4;
    private static final int END = 14;
    private static final int NONE = -1;

    /**
     * One state.
     *
     * @param name the renewal in the name on the server; NONE after the takeover
     * @param sentAt the start of the rename that the guard waits for
     * @param hasArrived whether the server has carried out that rename
     * @param listed the name in a listing that is on its way to the watching node
     */
    private record State(
            int now, int name, int deadline, int sentAt, boolean hasArrived, int listed, int seen, int seenAt) {
        boolean runs() {
            return now < deadline;
        }

        List<State> next(int claimedTimeout) {
            List<State> all = new ArrayList<>();
            if (now < END) {
                all.add(new State(now + 1, name, deadline, sentAt, hasArrived, listed, seen, seenAt));
            }
            if (runs() && sentAt == NONE && name != NONE && name < 3) {
                all.add(new State(now, name, deadline, now, false, listed, seen, seenAt));
            }
            if (sentAt != NONE && !hasArrived && name != NONE) {
                all.add(new State(now, name + 1, deadline, sentAt, true, listed, seen, seenAt));
            }
            if (hasArrived && runs()) {
                all.add(new State(now, name, sentAt + TIMEOUT, NONE, false, listed, seen, seenAt));
            }
            all.add(new State(now, name, deadline, sentAt, hasArrived, name, seen, seenAt));
            if (listed != NONE) {
                LeaseExpiry expiry = new LeaseExpiry();
                boolean unusedEnd = hasEnded(expiry, seen, seenAt, claimedTimeout);
                boolean takes = hasEnded(expiry, listed, now, claimedTimeout) && name == listed;
                all.add(new State(
                        now,
                        takes ? NONE : name,
                        deadline,
                        sentAt,
                        hasArrived,
                        NONE,
                        listed,
                        listed == seen ? seenAt : now));
            }
            return all;
        }
    }

    private static boolean hasEnded(LeaseExpiry expiry, int renewal, int second, int timeout) {
        return expiry.hasEnded(
                "j",
                new ImageLease(ImageLease.Stage.GUARDED, "m", "n1", renewal + 2L),
                Duration.ofSeconds(timeout),
                TimeUnit.SECONDS.toNanos(second),
                TimeUnit.SECONDS.toNanos(second));
    }

    private static List<State> takeovers(int claimedTimeout) {
        Deque<State> open = new ArrayDeque<>(List.of(new State(0, 0, TIMEOUT, NONE, false, NONE, NONE, 0)));
        Set<State> visited = new HashSet<>(open);
        while (!open.isEmpty()) {
            open.remove().next(claimedTimeout).stream().filter(visited::add).forEach(open::add);
        }
        return visited.stream().filter(state -> state.name == NONE).toList();
    }

    @Test
    void noCopyRunsAfterATakeover() {
        List<State> all = takeovers(TIMEOUT);
        assertFalse(all.isEmpty());
        assertEquals(Optional.empty(), all.stream().filter(State::runs).findFirst());
    }

    @Test
    void modelFindsTwoCopiesIfTheWaitIsTooShort() {
        assertTrue(takeovers(TIMEOUT / 2).stream().anyMatch(State::runs));
    }

    @Test
    void leaseIsOverdueAfterHalfOfItsTimeoutWithoutARenewal() {
        LeaseExpiry expiry = new LeaseExpiry();
        Duration timeout = Duration.ofSeconds(TIMEOUT);
        assertFalse(hasEnded(expiry, 0, 0, TIMEOUT));
        assertTrue(expiry.isOverdue("j", timeout, timeout.toNanos() / 2));
        assertFalse(hasEnded(expiry, 1, 1, TIMEOUT));
        assertFalse(expiry.isOverdue("j", timeout, timeout.toNanos() / 2));
    }

    @Test
    void nextEndIsKnownUntilItHasPassed() {
        LeaseExpiry expiry = new LeaseExpiry();
        assertFalse(hasEnded(expiry, 0, 1, TIMEOUT));
        assertEquals(Optional.of(Duration.ofSeconds(2)), expiry.timeToNextEnd(TimeUnit.SECONDS.toNanos(4)));
        assertEquals(Optional.empty(), expiry.timeToNextEnd(TimeUnit.SECONDS.toNanos(6)));
    }

    @Test
    void withdrawnLeaseNeverEnds() {
        LeaseExpiry expiry = new LeaseExpiry();
        ImageLease lease = ImageLease.parse("lease.withdrawn.j-a-1f.n1.example").orElseThrow();
        assertFalse(expiry.hasEnded("j", lease, Duration.ofSeconds(1), 0, 0));
        assertFalse(expiry.hasEnded("j", lease, Duration.ofSeconds(1), Long.MAX_VALUE, Long.MAX_VALUE));
    }

    @Test
    void repeatedStepOfAResumeLeavesTheLeaseToItsGuard() {
        ImageLease lease = ImageLease.parse("lease.guarded-17.j-a-1f.n1").orElseThrow();
        assertEquals(lease, lease.after(JobHandover.RUNNING, "j-a-1f"));
        assertEquals(Optional.empty(), lease.takenBy("j-a-20", "n2"));
    }
}
