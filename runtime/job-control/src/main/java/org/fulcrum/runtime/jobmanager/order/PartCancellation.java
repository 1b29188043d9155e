package org.fulcrum.runtime.jobmanager.order;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.operator.Jobs;
import org.fulcrum.runtime.api.request.JobOrder;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.jobmanager.survey.JobRow;

/** Cancels the moves of the parts of a job at the same time. */
record PartCancellation(JobAccess site, JobOrder<String> order) {
    /** The codes with which a node refuses an order for a part that has just left or ended. */
    private static final Set<String> CODES_AFTER_A_MOVE = Set.of(Jobs.BUSY_CODE, "ended");

    /** Returns the targets of the moves. A part without a move is no failure, unless no part has a move. */
    String send() throws OperatorException {
        FoundJob job = FoundJob.of(order.job(), order.isForAllParts(), site);
        List<CompletableFuture<String>> answers = job.orderedRows().stream()
                .map(part -> Answers.onNewThread(() -> cancel(part)))
                .toList();
        String targets = answers.stream()
                .map(answer -> answer.exceptionally(_ -> "").join())
                .filter(target -> !target.isEmpty())
                .distinct()
                .collect(Collectors.joining(", "));
        String effect = targets.isEmpty() ? "" : "; only the moves of other parts are cancelled";
        for (int i = 0; answers.size() > 1 && i < answers.size(); i++) {
            if (answers.get(i).isCompletedExceptionally()
                    && answers.get(i).exceptionNow() instanceof OperatorException refused
                    && !refused.code().equals("not-moving")
                    && (targets.isEmpty() || !CODES_AFTER_A_MOVE.contains(refused.code()))) {
                throw new OperatorException(
                        refused.code(),
                        "part " + FoundJob.nameOf(job.rows().get(i)) + ": " + refused.getMessage() + effect);
            }
        }
        if (!job.isOfSlurm()) {
            job.requireAllParts(effect);
        }
        return targets.isEmpty() ? Answers.await(answers.getFirst()) : targets;
    }

    private String cancel(JobRow part) throws OperatorException {
        JobRow.Stored image = part.stored();
        if (image == null) {
            return cancelAtHome(part);
        }
        if (image.resumingOn().isEmpty()) {
            throw new OperatorException(
                    "not-moving",
                    "no move is in progress"
                            + (part.detail().isEmpty() ? "" : "; the job is stored, and " + part.detail()));
        }
        return site.ask(image.resumingOn(), order.forPart(part.key()));
    }

    /** While the processes themselves move, the engine cancels their move. */
    private String cancelAtHome(JobRow part) throws OperatorException {
        FoundJob.requireLiving(part);
        try {
            return site.ask(part.home(), order.forPart(part.key()));
        } catch (OperatorException refused) {
            if (!refused.code().equals("not-moving")) {
                throw refused;
            }
            return site.cancelMove(part.key());
        }
    }
}
