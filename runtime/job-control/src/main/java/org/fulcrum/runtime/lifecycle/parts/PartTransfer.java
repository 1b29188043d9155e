package org.fulcrum.runtime.lifecycle.parts;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JobOptions;
import org.fulcrum.runtime.api.request.JobOrder;
import org.fulcrum.runtime.api.request.PartStep;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.wire.FlatJobOrder;

/**
 * The hibernation or the resume of a job. The leader's record has these fields in this order.
 *
 * @param allIds the ids of all parts, the first part first
 * @param moving the parts that must move, each with the node that takes its request
 */
public record PartTransfer(FlatJobOrder storedOrder, Caller caller, List<String> allIds, List<JobKey> moving) {
    /** Creates the transfer of an order. */
    public PartTransfer(JobOrder<MoveResult> order, Caller caller, List<String> allIds, List<JobKey> moving) {
        this(FlatJobOrder.of(order).orElseThrow(), caller, allIds, moving);
    }

    private JobAction<MoveResult> action() {
        return switch (storedOrder.order().action()) {
            case JobAction.Hibernate hibernate -> hibernate;
            case JobAction.Resume resume -> resume;
            default -> throw new IllegalStateException(storedOrder + " is no transfer");
        };
    }

    String jobId() {
        return allIds.getFirst();
    }

    /**
     * Sends all requests at once, and waits for their results. If one part is not stored, the others resume on their
     * nodes.
     */
    public MoveResult send(BiFunction<String, PartStep<MoveResult>, CompletableFuture<MoveResult>> nodes)
            throws OperatorException {
        List<CompletableFuture<MoveResult>> moves = moving.stream()
                .map(part -> nodes.apply(part.home(), new PartStep<>(part.id(), part.pid(), action())))
                .toList();
        CompletableFuture<MoveResult> all = MoveResult.together(moves);
        if (awaitSuccess(all) || !(action() instanceof JobAction.Hibernate)) {
            return Answers.await(all);
        }
        List<String> stillStored = resumeStored(moves, nodes);
        if (stillStored.isEmpty()) {
            return Answers.await(all);
        }
        String cause;
        try {
            cause = Answers.await(all).describe();
        } catch (OperatorException e) {
            cause = Failures.describe(e);
        }
        throw new OperatorException(
                Obstacle.STORAGE.code(),
                "job " + jobId() + " did not hibernate, and its part " + String.join(", ", stillStored)
                        + " has not resumed yet; see `fulcrum jobs` and `fulcrum resume`. The cause: " + cause);
    }

    /** Resumes the parts whose moves have succeeded. Returns the ids of those that stay stored. */
    private List<String> resumeStored(
            List<CompletableFuture<MoveResult>> moves,
            BiFunction<String, PartStep<MoveResult>, CompletableFuture<MoveResult>> nodes) {
        Map<String, CompletableFuture<MoveResult>> resumes = new TreeMap<>();
        IntStream.range(0, moves.size())
                .filter(i -> awaitSuccess(moves.get(i)))
                .mapToObj(moving::get)
                .forEach(part -> resumes.put(part.id(), nodes.apply(part.home(), resume(part.id(), part.home()))));
        resumes.values().removeIf(PartTransfer::awaitSuccess);
        return List.copyOf(resumes.keySet());
    }

    private static boolean awaitSuccess(CompletableFuture<MoveResult> move) {
        return move.thenApply(MoveResult::succeeded).exceptionally(_ -> false).join();
    }

    /** Returns the node that the order names for a part, or the part's last home. */
    Optional<String> preferredNode(String partId) {
        return action() instanceof JobAction.Resume resume
                ? Optional.of(resume.to().word())
                : moving.stream()
                        .filter(part -> part.id().equals(partId))
                        .map(JobKey::home)
                        .findFirst();
    }

    PartStep<MoveResult> resume(String partId, String node) {
        JobOptions options = action() instanceof JobAction.Resume resume ? resume.options() : JobOptions.NONE;
        return PartStep.ofStored(partId, new JobAction.Resume(Destination.parse(node), options));
    }
}
