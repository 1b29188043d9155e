package org.fulcrum.runtime.core.residency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tries all orders of the events after the commit of a part's move, while its two homes cannot reach each other. */
class KnownCopiesTest {
    private static final int PEERS = 3;
    private static final KnownCopies FIRST = new KnownCopies(1, "", Set.of());
    private static final KnownCopies MOVED = new KnownCopies(2, "move", Set.of());

    /**
     * {@code agreed} counts the peers that have agreed to skip the new copy. With all of them, the old copy resumes.
     */
    private record State(List<KnownCopies> peers, int agreed) {
        State with(int peer, KnownCopies copies, int count) {
            return new State(
                    IntStream.range(0, PEERS)
                            .mapToObj(i -> i == peer ? copies : peers.get(i))
                            .toList(),
                    count);
        }

        Stream<State> successors() {
            Stream<State> announced = IntStream.range(0, PEERS)
                    .filter(peer -> peers.get(peer).answerTo(2, "move", false) == KnownCopies.Answer.ACCEPTED)
                    .mapToObj(peer -> with(peer, MOVED, agreed));
            return agreed < PEERS && peers.get(agreed).maySkip(2)
                    ? Stream.concat(
                            announced, Stream.of(with(agreed, new KnownCopies(1, "", Set.of("move")), agreed + 1)))
                    : announced;
        }
    }

    @Test
    void oldCopyNeverResumesAfterAPeerHasTalkedToTheNewOne() {
        Set<State> seen = new HashSet<>();
        Deque<State> open = new ArrayDeque<>(List.of(new State(Collections.nCopies(PEERS, FIRST), 0)));
        while (!open.isEmpty()) {
            State state = open.remove();
            if (seen.add(state)) {
                assertFalse(state.agreed == PEERS && state.peers.contains(MOVED), state::toString);
                state.successors().forEach(open::add);
            }
        }

        assertTrue(seen.stream().anyMatch(state -> state.agreed == PEERS));
        assertTrue(seen.contains(new State(Collections.nCopies(PEERS, MOVED), 0)));
    }

    @Test
    void skippedCopyGetsItsRouteOnceTheOldHomeHasGivenUp() {
        KnownCopies copies = new KnownCopies(1, "", Set.of("move"));

        assertEquals(KnownCopies.Answer.ACCEPTED, copies.answerTo(2, "move", true));
        assertEquals(KnownCopies.Answer.ACCEPTED, copies.answerTo(2, "later move", false));
        assertEquals(KnownCopies.Answer.OUTDATED, MOVED.answerTo(1, "", true));
        assertEquals(KnownCopies.Answer.OUTDATED, MOVED.answerTo(2, "other move", false));
    }
}
