package org.fulcrum.runtime.core.residency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Visits all states of the guards of two parts, in ticks of one second. Each message may be delayed for any time, and
 * the further part may die at any time. {@link LeaseExpiryTest} shows that no node restarts the job before the timeout
 * has passed since the start of the last renewal.
 */
class RollCallTest {

    private static final int TIMEOUT = 3;
    private static final int END = 9;
    private static final int NONE = -1;

    private enum Message {
        NONE,
        CALL,
        PRESENT,
        RENEWED
    }

    /**
     * One state.
     *
     * @param renewedAt the start of the last renewal; NONE while the lease is withdrawn
     * @param deadline that of the further part; NONE if it has none
     * @param presentAt the time of its last answer
     */
    private record State(int now, Message message, int renewedAt, int deadline, int presentAt) {

        boolean furtherPartRuns() {
            return deadline == NONE || now < deadline;
        }

        List<State> next(boolean countsFromAnswer) {
            List<State> all = new ArrayList<>();
            if (now < END) {
                all.add(new State(now + 1, message, renewedAt, deadline, presentAt));
            }
            switch (message) {
                case NONE -> all.add(new State(now, Message.CALL, renewedAt, deadline, presentAt));
                case CALL -> {
                    if (furtherPartRuns()) {
                        all.add(new State(
                                now, Message.PRESENT, renewedAt, deadline == NONE ? now + TIMEOUT : deadline, now));
                    }
                }
                case PRESENT -> all.add(new State(now, Message.RENEWED, now, deadline, presentAt));
                case RENEWED -> {
                    if (furtherPartRuns()) {
                        all.add(new State(
                                now,
                                Message.NONE,
                                renewedAt,
                                (countsFromAnswer ? presentAt : now) + TIMEOUT,
                                presentAt));
                    }
                }
            }
            return all;
        }
    }

    private static List<State> afterTheLease(boolean countsFromAnswer) {
        Deque<State> open = new ArrayDeque<>(List.of(new State(0, Message.NONE, NONE, NONE, 0)));
        Set<State> visited = new HashSet<>(open);
        while (!open.isEmpty()) {
            open.remove().next(countsFromAnswer).stream().filter(visited::add).forEach(open::add);
        }
        return visited.stream()
                .filter(state -> state.renewedAt != NONE && state.now >= state.renewedAt + TIMEOUT)
                .toList();
    }

    @Test
    void furtherPartNeverOutlivesTheLease() {
        assertFalse(afterTheLease(true).isEmpty());
        assertEquals(
                Optional.empty(),
                afterTheLease(true).stream().filter(State::furtherPartRuns).findFirst());
    }

    @Test
    void modelFindsARunningPartIfItsDeadlineCountsFromTheConfirmation() {
        assertTrue(afterTheLease(false).stream().anyMatch(State::furtherPartRuns));
    }
}
