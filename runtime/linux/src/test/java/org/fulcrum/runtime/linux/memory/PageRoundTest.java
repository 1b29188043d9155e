package org.fulcrum.runtime.linux.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.fulcrum.runtime.linux.net.StreamSocket;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;
import org.junit.jupiter.api.Test;

/** Checks the headers of rounds on a real socket, and which sequences of rounds a receiver accepts. */
class PageRoundTest {
    private static final PageRuns ANNOUNCED = PageRuns.of(new PageRun(0x8000, 0x9000), new PageRun(0x1000, 0x4000));

    private final List<PageRuns> received = new ArrayList<>();

    private static PageRound round(long start, long end, boolean isLast) {
        return new PageRound(PageRuns.of(new PageRun(start, end)), isLast);
    }

    private void transfer(List<PageRound> rounds) throws IOException {
        List<StreamSocket> pair = StreamSocket.pair();
        try (StreamSocket receiver = pair.getLast()) {
            try (StreamSocket sender = pair.getFirst()) {
                for (PageRound round : rounds) {
                    round.write(sender);
                }
            }
            PageRound.receiveAll(ANNOUNCED, () -> PageRound.read(receiver), received::add);
        }
    }

    private void assertRefused(String message, List<PageRound> rounds) {
        assertEquals(
                message, assertThrows(IOException.class, () -> transfer(rounds)).getMessage());
    }

    @Test
    void laterRoundsMayRepeatPages() throws IOException {
        List<PageRound> rounds = List.of(
                round(0x1000, 0x4000, false),
                round(0x8000, 0x9000, false),
                round(0x2000, 0x3000, false),
                new PageRound(PageRuns.NONE, true));
        transfer(rounds);
        assertEquals(rounds.stream().map(PageRound::ranges).toList(), received);
    }

    @Test
    void unlistedPageIsRefusedBeforeItIsWritten() {
        assertRefused("a round contains pages that the image does not list", List.of(round(0x3000, 0x5000, true)));
        assertEquals(List.of(), received);
    }

    @Test
    void repeatedPageDoesNotReplaceAMissingPage() {
        assertRefused(
                "the rounds lack pages that the image lists",
                List.of(round(0x1000, 0x4000, false), round(0x1000, 0x2000, true)));
    }

    @Test
    void transferWithoutALastRoundFails() {
        PageRound round = new PageRound(ANNOUNCED, false);
        assertThrows(EOFException.class, () -> transfer(List.of(round)));
        assertRefused("the pages came in more than 64 rounds", Collections.nCopies(PageRound.MAX_ROUNDS, round));
    }
}
