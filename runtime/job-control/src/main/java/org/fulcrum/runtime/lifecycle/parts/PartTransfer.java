package org.fulcrum.runtime.lifecycle.parts;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.JobOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.security.Caller;

/**
 * The hibernation or the resume of a job. The leader's record has these fields in this order.
 *
 * @param allIds the ids of all parts, the first part first
 * @param moving the parts that must move, each with the node that takes its request
 */
public record PartTransfer(JobOrder.Transfer order, Caller caller, List<String> allIds, List<JobKey> moving) {
    String jobId() {
        return allIds.getFirst();
    }

    /**
     * Sends all requests at once, and waits for their results. If one part is not stored, the others resume on their
     * nodes.
     */
    public MoveResult send(BiFunction<String, JobRequest, CompletableFuture<MoveResult>> nodes)
            throws OperatorException {
        List<CompletableFuture<MoveResult>> moves = moving.stream()
                .map(part -> nodes.apply(part.home(), JobRequest.forPart(order, part)))
                .toList();
        CompletableFuture<MoveResult> all = MoveResult.together(moves);
        if (awaitSuccess(all) || !(order instanceof JobOrder.Hibernate)) {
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
            BiFunction<String, JobRequest, CompletableFuture<MoveResult>> nodes) {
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
        return order instanceof JobOrder.Resume resume
                ? Optional.of(resume.to())
                : moving.stream()
                        .filter(part -> part.id().equals(partId))
                        .map(JobKey::home)
                        .findFirst();
    }

    JobRequest.Resume resume(String partId, String node) {
        return order instanceof JobOrder.Resume resume
                ? new JobRequest.Resume(partId, node, resume.acceptsChangedFiles(), resume.allowsCpuMismatch())
                : new JobRequest.Resume(partId, node, false, false);
    }
}
