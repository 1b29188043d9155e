package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.Optional;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.node.jobs.JobRow;
import org.fulcrum.runtime.node.operator.ClusterOperator;

/** Handles the request {@code cancel}. */
record MoveCancellation(JobAccess site, JobArgument name, ClusterOperator operator) {
    /** Cancels the move of a process. If the process itself does not move, cancels the move of its job. */
    JsonObject cancel() throws OperatorException {
        Optional<ProcessKey> process = name.process();
        if (process.isEmpty()) {
            return cancelJob();
        }
        try {
            return cancel(process.get());
        } catch (OperatorException ofProcess) {
            if (!ofProcess.code().equals("not-moving")) {
                throw ofProcess;
            }
            try {
                return cancelJob();
            } catch (OperatorException ofJob) {
                throw ofJob.code().equals("unknown-job") ? ofProcess : ofJob;
            }
        }
    }

    private JsonObject cancelJob() throws OperatorException {
        return LocalReplies.ok(
                "to",
                new JsonPrimitive(LocalReplies.awaitEnd(
                        name.find().cancel(part -> Answers.onNewThread(() -> cancelPart(part))))));
    }

    /** Returns the target of the cancelled move. */
    private String cancelPart(JobRow part) throws OperatorException {
        JobRow.Stored image = part.stored();
        if (image == null) {
            FoundJob.requireLiving(part);
            return LocalReplies.await(operator.jobs().cancel(new JobKey(part.id(), part.home(), part.pid())));
        }
        if (image.resumingOn().isEmpty()) {
            throw new OperatorException(
                    "not-moving",
                    "no move is in progress"
                            + (part.detail().isEmpty() ? "" : "; the job is stored, and " + part.detail()));
        }
        return site.ask(image.resumingOn(), new JobRequest.CancelResume(part.id()))
                .getAsString();
    }

    private JsonObject cancel(ProcessKey process) throws OperatorException {
        return LocalReplies.ok("to", new JsonPrimitive(LocalReplies.await(operator.cancel(process))));
    }
}
