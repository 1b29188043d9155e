package org.fulcrum.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.fulcrum.bench.Alternation.Turn;
import org.fulcrum.bench.Benches.NamedBench;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.lab.Checkout;
import org.fulcrum.lab.Lab;

/**
 * Measures this build and another build in rounds, with the benches of this checkout. Each round starts new labs,
 * because two starts of the same JVM differ in speed. Not thread-safe.
 */
final class Comparison {
    /** Rounds that run even after the deadline. Fewer rounds have no spread. */
    private static final int MIN_ROUNDS = 3;

    /** Rounds that run if no figure is in doubt. */
    private static final int USUAL_ROUNDS = 5;

    private static final int MAX_ROUNDS = 13;

    private final Path otherCheckout;
    private final List<NamedBench> benches;
    private final List<String> configs;
    private final List<ComparedFigure> figures = new ArrayList<>();

    /**
     * Creates a comparison.
     *
     * @param configs additional settings for the nodes of both builds
     */
    Comparison(Path otherCheckout, List<NamedBench> benches, List<String> configs) {
        this.otherCheckout = otherCheckout;
        this.benches = List.copyOf(benches);
        this.configs = List.copyOf(configs);
    }

    /**
     * Runs rounds until no figure is in doubt. Starts no round that would end after the deadline.
     *
     * @throws ExecutionException if a bench has failed
     */
    List<ComparedFigure> run(Instant deadline) throws ExecutionException, InterruptedException {
        Duration lastRound = Duration.ZERO;
        for (int done = 0; needsRound(done, Instant.now().plus(lastRound).isBefore(deadline)); done++) {
            System.err.println("bench: round " + (done + 1));
            Instant start = Instant.now();
            runRound(done % 2 == 0);
            lastRound = Duration.between(start, Instant.now());
            for (ComparedFigure figure : figures) { // so an interrupted comparison still has results
                System.err.printf(
                        Locale.ROOT, "bench: %.2f  %s%n", figure.ratiosByRound().getLast(), figure.name());
            }
        }
        return List.copyOf(figures);
    }

    private boolean needsRound(int done, boolean hasTime) {
        boolean inDoubt = figures.stream().anyMatch(ComparedFigure::isInDoubt);
        return done < MIN_ROUNDS || (hasTime && done < (inDoubt ? MAX_ROUNDS : USUAL_ROUNDS));
    }

    private void runRound(boolean ownBegins) throws ExecutionException, InterruptedException {
        List<Path> checkouts = List.of(Checkout.own(), otherCheckout);
        List<Path> order = ownBegins ? checkouts : checkouts.reversed();
        List<List<Measurement>> results = Alternation.run(
                turn -> measurement(order.getFirst(), "bench-1", turn),
                turn -> measurement(order.getLast(), "bench-2", turn));
        List<List<Measurement>> ownAndOther = ownBegins ? results : results.reversed();
        add(ownAndOther.getFirst(), ownAndOther.getLast());
    }

    private Callable<List<Measurement>> measurement(Path checkout, String labName, Turn turn) {
        return () -> Checkout.withProduct(checkout, () -> {
            try (Lab lab = Lab.up(labName, 2, Map.of(), configs)) {
                NodeBenches nodes = new NodeBenches(lab, Effort.COMPARISON, turn);
                turn.pass();
                RuntimeUsage.awaitWarmUp(lab);
                List<Measurement> rows = new ArrayList<>();
                for (NamedBench named : benches) {
                    turn.pass();
                    rows.addAll(measure(named, nodes));
                }
                turn.pass(); // removing a lab must not disturb the last samples of the other build
                return rows;
            }
        });
    }

    private static List<Measurement> measure(NamedBench named, NodeBenches nodes) throws Exception {
        try {
            return named.bench().run(nodes).stream()
                    .filter(row -> ComparedFigure.isComparable(row.unit()))
                    .toList();
        } catch (IOException | AssertionError failed) {
            throw new IOException(
                    named.name() + " failed with the build in " + Checkout.product() + ": " + failed.getMessage(),
                    failed);
        }
    }

    /** Adds the values of a round. The same benches have measured both builds, so the rows have the same order. */
    private void add(List<Measurement> own, List<Measurement> other) {
        for (int i = 0; i < own.size(); i++) {
            if (i == figures.size()) {
                figures.add(new ComparedFigure(own.get(i).name(), own.get(i).unit()));
            }
            figures.get(i).add(own.get(i).value(), other.get(i).value());
        }
    }
}
