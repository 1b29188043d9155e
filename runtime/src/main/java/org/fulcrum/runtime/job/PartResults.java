package org.fulcrum.runtime.job;

import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;

/** Joins the results of one order for all parts of a job. */
public final class PartResults {
    private PartResults() {}

    /** Returns one result for moves that run at the same time. The first failure counts, and else the sum. */
    public static CompletableFuture<MoveResult> together(List<CompletableFuture<MoveResult>> moves) {
        return CompletableFuture.allOf(moves.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> moves.stream()
                        .map(CompletableFuture::join)
                        .reduce(PartResults::sum)
                        .orElseThrow());
    }

    /** Returns one result for two moves. */
    public static MoveResult sum(MoveResult first, MoveResult second) {
        if (!(first instanceof MoveResult.Moved a) || !(second instanceof MoveResult.Moved b)) {
            return first.succeeded() ? second : first;
        }
        return new MoveResult.Moved(
                new MoveCost(
                        names(a.cost().from(), b.cost().from()),
                        names(a.cost().to(), b.cost().to()),
                        a.cost().bytes() + b.cost().bytes(),
                        Math.max(a.cost().totalMillis(), b.cost().totalMillis()),
                        Math.max(a.cost().frozenMillis(), b.cost().frozenMillis())),
                Stream.concat(a.warnings().stream(), b.warnings().stream())
                        .distinct()
                        .toList());
    }

    private static String names(String some, String next) {
        return Stream.of((some + "," + next).split(",")).distinct().collect(Collectors.joining(","));
    }

    /** Returns one verdict for the parts with these names. */
    public static Verdict sum(SequencedMap<String, Verdict> byPart) {
        return Verdict.of(
                byPart.entrySet().stream()
                        .flatMap(part -> part.getValue().reasons().stream()
                                .map(reason -> new Reason(
                                        reason.severity(),
                                        reason.code(),
                                        "part " + part.getKey() + ": " + reason.text())))
                        .toList(),
                byPart.values().stream().mapToLong(Verdict::estimatedBytes).sum(),
                byPart.values().stream()
                        .mapToDouble(Verdict::estimatedPauseMillis)
                        .max()
                        .orElse(0));
    }
}
