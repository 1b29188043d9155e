package org.fulcrum.chaos;

import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.fulcrum.lab.Lab;

/** The rounds of a run with jobs or with parts. Each round orders several moves at the same time. */
final class Rounds {
    /** A job ends after this many rounds of moves on average, and a new job takes its place. */
    private static final int MEAN_ROUNDS = 12;

    private static final int MAX_ROUNDS_WITHOUT_MOVE = 100;

    private final ChaosOptions options;
    private final Random random;
    private final Tally tally;
    private int earlierMoves;
    private int roundsWithoutMove;

    Rounds(ChaosOptions options, Random random, Tally tally) {
        this.options = options;
        this.random = random;
        this.tally = tally;
    }

    /** Starts an order in a thread of its own. */
    static <T> CompletableFuture<T> start(Supplier<T> order) {
        return CompletableFuture.supplyAsync(order, Lab.OWN_THREAD);
    }

    /** Chooses one of the remaining nodes at random. */
    String nodeOtherThan(String... nodes) {
        List<String> others = Chaos.NODES.stream()
                .filter(node -> !List.of(nodes).contains(node))
                .toList();
        return others.get(random.nextInt(others.size()));
    }

    /** Decides whether a job ends after this round. A job with a wrong output always ends. */
    boolean mustEnd(ChaosJob job) {
        return random.nextInt(MEAN_ROUNDS) == 0 || job.wrongOutput().isPresent();
    }

    /** Prints the progress. Fails after 100 rounds without a successful move. */
    void endRound() throws IOException {
        System.err.println("chaos: " + tally.progress(options.moves()));
        roundsWithoutMove = tally.moves() > earlierMoves ? 0 : roundsWithoutMove + 1;
        earlierMoves = tally.moves();
        if (roundsWithoutMove == MAX_ROUNDS_WITHOUT_MOVE) {
            throw new IOException("all moves have failed in " + roundsWithoutMove + " rounds");
        }
    }
}
