package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.Optional;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.node.operator.ClusterOperator;

/** Handles the request {@code cancel}. */
record MoveCancellation(JobOrderVerbs orders, JobArgument name, ClusterOperator operator) {
    /** Cancels the move of a process. If the process itself does not move, cancels the move of its job. */
    JsonObject cancel() throws OperatorException {
        Optional<ProcessKey> process = name.process();
        if (process.isEmpty()) {
            return orders.cancel();
        }
        try {
            return cancel(process.get());
        } catch (OperatorException ofProcess) {
            if (!ofProcess.code().equals("not-moving")) {
                throw ofProcess;
            }
            try {
                return orders.cancel();
            } catch (OperatorException ofJob) {
                throw ofJob.code().equals("unknown-job") ? ofProcess : ofJob;
            }
        }
    }

    private JsonObject cancel(ProcessKey process) throws OperatorException {
        return LocalReplies.ok("to", new JsonPrimitive(LocalReplies.await(operator.cancel(process))));
    }
}
