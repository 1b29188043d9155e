package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.Optional;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.cluster.message.JobRequest;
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
        JobRow job = site.knownJob(name.id());
        JobRow.Stored image = job.stored();
        if (image == null) {
            FoundJob.requireLiving(job);
            return LocalReplies.ok(
                    "to",
                    new JsonPrimitive(
                            LocalReplies.await(operator.jobs().cancel(new JobKey(job.id(), job.home(), job.pid())))));
        }
        if (image.resumingOn().isEmpty()) {
            throw new OperatorException(
                    "not-moving",
                    "no move is in progress"
                            + (job.detail().isEmpty() ? "" : "; the job is stored, and " + job.detail()));
        }
        return LocalReplies.ok("to", site.ask(image.resumingOn(), new JobRequest.CancelResume(job.id())));
    }

    private JsonObject cancel(ProcessKey process) throws OperatorException {
        return LocalReplies.ok("to", new JsonPrimitive(LocalReplies.await(operator.cancel(process))));
    }
}
