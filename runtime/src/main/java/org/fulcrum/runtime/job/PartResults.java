package org.fulcrum.runtime.job;

import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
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
                        .reduce(MoveResult::plus)
                        .orElseThrow());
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
