package org.fulcrum.views.kit.data;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.Jobs;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.job.JobKey;

/** Sends the orders that apply to all parts of a job. A job without parts gets one order. */
public record WholeJobOrders(JobEntry job, Jobs jobs) {

    /** Stores all parts. If one part is not stored, the others resume on their nodes. */
    public CompletableFuture<MoveResult> hibernate(boolean nohup) {
        List<JobEntry> parts =
                orderedParts().stream().filter(part -> !part.isStored()).toList();
        Optional<OperatorException> obstacle = obstacle(parts);
        if (obstacle.isPresent()) {
            return CompletableFuture.failedFuture(obstacle.get());
        }
        List<CompletableFuture<MoveResult>> moves = parts.stream()
                .map(part -> jobs.hibernate(part.job().key(), nohup))
                .toList();
        CompletableFuture<MoveResult> all = together(moves);
        return all.handle((_, _) -> hasSucceeded(all))
                .thenCompose(
                        isStored -> isStored ? all : resumeStored(parts, moves).thenCompose(_ -> all));
    }

    private CompletableFuture<Void> resumeStored(List<JobEntry> parts, List<CompletableFuture<MoveResult>> moves) {
        return CompletableFuture.allOf(IntStream.range(0, parts.size())
                .filter(i -> hasSucceeded(moves.get(i)))
                .mapToObj(parts::get)
                .map(part ->
                        jobs.resume(new JobKey(part.id(), part.home(), 0), new Destination.Node(part.home()), false))
                .toArray(CompletableFuture<?>[]::new));
    }

    private static boolean hasSucceeded(CompletableFuture<MoveResult> move) {
        return move.state() == Future.State.SUCCESS && move.resultNow().succeeded();
    }

    /** Lets all stored parts continue. Slurm chooses the nodes of its jobs. */
    public CompletableFuture<MoveResult> resume(Destination to, boolean acceptsChangedFiles) {
        List<JobEntry> parts =
                orderedParts().stream().filter(JobEntry::isStored).toList();
        Destination target = isOfSlurm() ? new Destination.Best() : to;
        return obstacle(parts)
                .map(CompletableFuture::<MoveResult>failedFuture)
                .orElseGet(() -> together(parts.stream()
                        .map(part -> jobs.resume(part.job().key(), target, acceptsChangedFiles))
                        .toList()));
    }

    /**
     * Sends a signal to all parts, and returns the number of processes. The first part comes first, so that its script
     * does not continue after the death of another part. If a part has no report, the others get the signal, and the
     * result is a failure.
     */
    public CompletableFuture<Integer> signal(int signal) {
        List<JobEntry> parts = job.reportedParts();
        return jobs.signal(parts.getFirst().job().key(), signal)
                .thenCompose(count -> parts.stream()
                        .skip(1)
                        .filter(part -> !part.hasEnded())
                        .map(part -> signalUnlessEnded(part, signal))
                        .reduce(CompletableFuture.completedFuture(count), (a, b) -> a.thenCombine(b, Integer::sum)))
                .thenCompose(count -> missingPart()
                        .map(name -> CompletableFuture.<Integer>failedFuture(new OperatorException(
                                "unreachable",
                                "no node reports its part " + name + "; only the other parts have got the signal")))
                        .orElseGet(() -> CompletableFuture.completedFuture(count)));
    }

    /**
     * A part may end with the first part. Its node refuses an ended and a moving part alike, so a new report decides.
     */
    private CompletableFuture<Integer> signalUnlessEnded(JobEntry part, int signal) {
        JobKey key = part.job().key();
        return jobs.signal(key, signal)
                .exceptionallyCompose(failure -> jobs.ofNode(key.home())
                        .thenCompose(report -> report.jobs().stream()
                                        .anyMatch(now -> now.key().id().equals(key.id())
                                                && now.end().isPresent())
                                ? CompletableFuture.completedFuture(0)
                                : CompletableFuture.failedFuture(failure)));
    }

    private boolean isOfSlurm() {
        return !job.job().slurmId().isEmpty();
    }

    /** Under Slurm, the other parts follow the first part. */
    private List<JobEntry> orderedParts() {
        return isOfSlurm() ? job.reportedParts().subList(0, 1) : job.reportedParts();
    }

    /** Returns the name of a part that no node reports. */
    private Optional<String> missingPart() {
        boolean lacksFirst = !job.reportedParts().getFirst().id().equals(job.wholeId());
        return lacksFirst
                ? Optional.of(job.wholeId())
                : job.parts().stream()
                        .filter(part -> part.report().isEmpty())
                        .map(PartEntry::name)
                        .findFirst();
    }

    private Optional<OperatorException> obstacle(List<JobEntry> ordered) {
        return missingPart()
                .map(name -> new OperatorException("unreachable", "no node reports its part " + name))
                .or(() -> ordered.isEmpty()
                        ? Optional.of(new OperatorException(
                                Jobs.BUSY_CODE, "only some of its parts are stored; try again in a few seconds"))
                        : Optional.empty());
    }

    /** Returns the first failure, or else the sum of all moves. */
    private static CompletableFuture<MoveResult> together(List<CompletableFuture<MoveResult>> moves) {
        return moves.stream()
                .reduce((a, b) -> a.thenCombine(b, MoveResult::plus))
                .orElseThrow();
    }
}
