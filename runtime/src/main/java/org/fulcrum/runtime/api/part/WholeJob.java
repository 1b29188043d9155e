package org.fulcrum.runtime.api.part;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.Jobs;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.job.JobKey;

/**
 * All parts of a job. Turns one order of the command or the console into the orders for the parts. A job without parts
 * is its only part. No method blocks.
 *
 * @param reported the parts that a node reports, in their order; at least one
 * @param unreported the names of the other parts
 */
public record WholeJob(boolean isOfSlurm, List<PartState> reported, List<String> unreported) {
    /** The codes with which a node refuses an order for a part that has just left or ended. */
    private static final Set<String> CODES_AFTER_A_MOVE = Set.of(Jobs.BUSY_CODE, "ended");

    /** The latest report about one part. {@code name} is its first node. */
    public record PartState(String name, JobKey key, boolean isStored, boolean hasEnded) {}

    /** Copies the lists. */
    public WholeJob {
        reported = List.copyOf(reported);
        unreported = List.copyOf(unreported);
    }

    /**
     * Returns the parts that need an order to hibernate, resume or cancel. Under Slurm, the others follow the first
     * part.
     */
    public List<PartState> orderedParts() {
        return isOfSlurm ? reported.subList(0, 1) : reported;
    }

    /** Returns the error of an order that must miss no part; empty if all parts are reported. */
    public Optional<OperatorException> missingPart() {
        return missingPart("");
    }

    private Optional<OperatorException> missingPart(String effect) {
        return unreported.stream()
                .findFirst()
                .map(name -> new OperatorException("unreachable", "no node reports the job's part " + name + effect));
    }

    /** Returns one verdict for simultaneous moves of all parts. Each finding names its part. */
    public CompletableFuture<Verdict> explain(PartOrders orders, Destination to) {
        return sendUnlessBlocked(
                reported,
                parts -> parts.stream()
                        .map(part -> orders.explain(part.key, to)
                                .thenApply(verdict -> parts.size() == 1 ? verdict : withName(verdict, part.name)))
                        .reduce((a, b) -> a.thenCombine(b, WholeJob::sum))
                        .orElseThrow());
    }

    private static Verdict withName(Verdict verdict, String part) {
        return new Verdict(
                verdict.possible(),
                verdict.reasons().stream()
                        .map(reason ->
                                new Reason(reason.severity(), reason.code(), "part " + part + ": " + reason.text()))
                        .toList(),
                verdict.estimatedBytes(),
                verdict.estimatedPauseMillis(),
                verdict.estimatedTotalMillis());
    }

    private static Verdict sum(Verdict a, Verdict b) {
        return Verdict.of(
                        Stream.concat(a.reasons().stream(), b.reasons().stream())
                                .toList(),
                        a.estimatedBytes() + b.estimatedBytes(),
                        Math.max(a.estimatedPauseMillis(), b.estimatedPauseMillis()))
                .withTotalMillis(Math.max(a.estimatedTotalMillis(), b.estimatedTotalMillis()));
    }

    /** Stores all parts. If one part is not stored, the others resume on their nodes. */
    public CompletableFuture<MoveResult> hibernate(PartOrders orders, boolean nohup) {
        return sendUnlessBlocked(
                orderedParts().stream().filter(part -> !part.isStored).toList(), parts -> {
                    List<CompletableFuture<MoveResult>> moves = parts.stream()
                            .map(part -> orders.hibernate(part.key, nohup))
                            .toList();
                    CompletableFuture<MoveResult> all = together(moves);
                    return all.handle((_, _) -> hasSucceeded(all))
                            .thenCompose(isStored -> isStored
                                    ? all
                                    : resumeStored(orders, parts, moves).thenCompose(_ -> all));
                });
    }

    private static CompletableFuture<Void> resumeStored(
            PartOrders orders, List<PartState> parts, List<CompletableFuture<MoveResult>> moves) {
        return CompletableFuture.allOf(IntStream.range(0, parts.size())
                .filter(i -> hasSucceeded(moves.get(i)))
                .mapToObj(i -> parts.get(i).key)
                .map(part ->
                        orders.resume(new JobKey(part.id(), part.home(), 0), new Destination.Node(part.home()), false))
                .toArray(CompletableFuture<?>[]::new));
    }

    private static boolean hasSucceeded(CompletableFuture<MoveResult> move) {
        return move.state() == Future.State.SUCCESS && move.resultNow().succeeded();
    }

    /** Lets all stored parts continue. */
    public CompletableFuture<MoveResult> resume(PartOrders orders, Destination to, boolean acceptsChangedFiles) {
        return sendUnlessBlocked(
                orderedParts().stream().filter(PartState::isStored).toList(),
                parts -> together(parts.stream()
                        .map(part -> orders.resume(part.key, to, acceptsChangedFiles))
                        .toList()));
    }

    private <T> CompletableFuture<T> sendUnlessBlocked(
            List<PartState> parts, Function<List<PartState>, CompletableFuture<T>> send) {
        if (parts.isEmpty() || !unreported.isEmpty()) {
            return CompletableFuture.failedFuture(missingPart()
                    .orElseGet(() -> new OperatorException(
                            Jobs.BUSY_CODE, "only some of the job's parts are stored; try again in a few seconds")));
        }
        return send.apply(parts);
    }

    /**
     * Sends a signal to all parts, and returns the number of processes. The first part comes first, so that its script
     * does not continue after the death of another part. If a part has no report, the others get the signal, and the
     * result is a failure.
     */
    public CompletableFuture<Integer> signal(PartOrders orders, int signal) {
        return orders.signal(reported.getFirst().key, signal)
                .thenCompose(count -> reported.stream()
                        .skip(1)
                        .filter(part -> !part.hasEnded)
                        .map(part -> signalUnlessEnded(orders, part.key, signal))
                        .reduce(CompletableFuture.completedFuture(count), (a, b) -> a.thenCombine(b, Integer::sum)))
                .thenCompose(count -> missingPart("; only the other parts have got the signal")
                        .map(CompletableFuture::<Integer>failedFuture)
                        .orElseGet(() -> CompletableFuture.completedFuture(count)));
    }

    /**
     * A part may end with the first part. Its node refuses an ended and a moving part alike, so a new report decides.
     */
    private static CompletableFuture<Integer> signalUnlessEnded(PartOrders orders, JobKey part, int signal) {
        return orders.signal(part, signal)
                .exceptionallyCompose(failure -> orders.hasEnded(part)
                        .thenCompose(hasEnded -> hasEnded
                                ? CompletableFuture.completedFuture(0)
                                : CompletableFuture.failedFuture(failure)));
    }

    /**
     * Cancels the moves of all parts at the same time, and returns their targets. A part without a move is no failure,
     * unless no part has a move.
     *
     * @param order cancels the move of one part, and returns its target
     */
    public CompletableFuture<String> cancel(Function<PartState, CompletableFuture<String>> order) {
        List<CompletableFuture<String>> answers =
                orderedParts().stream().map(order).toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .handle((_, _) -> answers)
                .thenCompose(this::cancelledTargets);
    }

    private CompletableFuture<String> cancelledTargets(List<CompletableFuture<String>> answers) {
        String targets = answers.stream()
                .filter(answer -> !answer.isCompletedExceptionally())
                .map(CompletableFuture::resultNow)
                .distinct()
                .collect(Collectors.joining(", "));
        String effect = targets.isEmpty() ? "" : "; only the moves of other parts are cancelled";
        for (int i = 0; i < answers.size(); i++) {
            if (answers.size() > 1 && answers.get(i).isCompletedExceptionally()) {
                Throwable failure = answers.get(i).exceptionNow();
                String code = failure instanceof OperatorException refused ? refused.code() : "internal";
                if (!code.equals("not-moving") && (targets.isEmpty() || !CODES_AFTER_A_MOVE.contains(code))) {
                    return CompletableFuture.failedFuture(new OperatorException(
                            code, "part " + reported.get(i).name + ": " + failure.getMessage() + effect));
                }
            }
        }
        return missingPart(effect)
                .filter(_ -> !isOfSlurm)
                .map(CompletableFuture::<String>failedFuture)
                .orElseGet(() -> targets.isEmpty() ? answers.getFirst() : CompletableFuture.completedFuture(targets));
    }

    /** Returns one result for moves that run at the same time. The first failure counts, and else the sum. */
    public static CompletableFuture<MoveResult> together(List<CompletableFuture<MoveResult>> moves) {
        return moves.stream()
                .reduce((a, b) -> a.thenCombine(b, MoveResult::plus))
                .orElseThrow();
    }
}
