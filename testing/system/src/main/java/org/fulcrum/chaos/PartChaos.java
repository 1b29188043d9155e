package org.fulcrum.chaos;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.fulcrum.lab.Lab;

/** One chaos run with jobs that have one part per node. In each round, two parts of each job move at the same time. */
final class PartChaos {
    private static final int MOVING_PARTS = 2;
    private static final String NAME = JobKind.RING.label();

    private final Lab lab;
    private final ChaosOptions options;
    private final Random random;
    private final Tally tally = new Tally();
    private final Rounds rounds;
    private final List<ChaosJob> jobs = new ArrayList<>();

    /** The faults of the next rounds. No fault is repeated before all others have happened. */
    private final List<StepFault> nextFaults = new ArrayList<>();

    /** The move of the part at a position of its job. The node that is neither of the two homes gives the order. */
    private record Move(ChaosJob job, int position, String from, String to, String orderingNode) {
        Optional<String> order() {
            return job.movePart(orderingNode, Chaos.NODES.get(position), to);
        }
    }

    PartChaos(Lab lab, ChaosOptions options) {
        this.lab = lab;
        this.options = options;
        random = new Random(options.seed());
        rounds = new Rounds(options, random, tally);
    }

    Tally runAll() throws InterruptedException {
        System.err.println("chaos: seed " + options.seed());
        try {
            while (tally.moves() < options.moves()) {
                while (jobs.size() < options.programs()) {
                    jobs.add(new ChaosJob(lab, JobKind.RING, Chaos.NODES.getFirst(), ""));
                }
                moveParts(
                        jobs.stream().flatMap(job -> chooseMoves(job).stream()).toList());
                jobs.forEach(ChaosJob::awaitProgress);
                List<ChaosJob> ending = jobs.stream().filter(rounds::mustEnd).toList();
                ending.forEach(job -> job.finish(tally));
                jobs.removeAll(ending);
                rounds.endRound();
            }
            jobs.forEach(job -> job.finish(tally));
        } catch (IOException | RuntimeException | AssertionError e) {
            tally.addDivergence("whole run", String.valueOf(e.getMessage()));
        }
        return tally;
    }

    private List<Move> chooseMoves(ChaosJob job) {
        List<String> homes = job.awaitRunningParts();
        return random.ints(0, homes.size())
                .distinct()
                .limit(MOVING_PARTS)
                .mapToObj(position -> {
                    String from = homes.get(position);
                    String to = rounds.nodeOtherThan(from);
                    return new Move(job, position, from, to, rounds.nodeOtherThan(from, to));
                })
                .toList();
    }

    /** After a fault, a move can complete although its order has failed. So the home of the part decides. */
    private void moveParts(List<Move> moves) throws IOException, InterruptedException {
        List<CompletableFuture<Optional<String>>> orders = new ArrayList<>();
        Supplier<CompletableFuture<?>> start = () -> {
            moves.forEach(move -> orders.add(Rounds.start(move::order)));
            return CompletableFuture.allOf(orders.toArray(CompletableFuture<?>[]::new));
        };
        if (options.faults()) {
            causeNextFault(moves.getFirst(), start);
        } else {
            start.get().join();
        }
        List<Optional<String>> failures =
                orders.stream().map(CompletableFuture::join).toList();
        for (int i = 0; i < moves.size(); i++) {
            Move move = moves.get(i);
            String home = move.job().awaitRunningParts().get(move.position());
            if (home.equals(move.to())) {
                tally.countMove(NAME);
            } else {
                failures.get(i)
                        .ifPresentOrElse(
                                cause -> tally.addFailedMoves(NAME, List.of(cause.strip())),
                                () -> tally.addDivergence(
                                        NAME, "a part is on " + home + " after its move to " + move.to()));
            }
        }
    }

    private void causeNextFault(Move move, Supplier<CompletableFuture<?>> start)
            throws IOException, InterruptedException {
        if (nextFaults.isEmpty()) {
            nextFaults.addAll(StepFault.all());
            Collections.shuffle(nextFaults, random);
        }
        StepFault fault = nextFaults.getFirst();
        String victim = fault.victim(move.from(), move.to());
        String kind = fault.kind().name().toLowerCase(Locale.ROOT);
        System.err.println("chaos: " + kind + " on " + victim + " at " + fault.point());
        if (fault.cause(lab, victim, start)) {
            nextFaults.removeFirst();
            tally.countFault(kind);
        }
    }
}
