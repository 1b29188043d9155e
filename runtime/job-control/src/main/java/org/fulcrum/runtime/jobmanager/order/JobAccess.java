package org.fulcrum.runtime.jobmanager.order;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.jobmanager.survey.JobRow;
import org.fulcrum.runtime.security.Caller;

/** Finds the jobs that one caller may see, and sends this caller's requests to nodes. Thread-safe. */
public interface JobAccess {
    /** Returns the caller. */
    Caller caller();

    /** Returns the latest report about a job or a part. Waits for the nodes. */
    JobRow knownJob(String id) throws OperatorException;

    /** Like {@link #knownJob(String)}. If the job still lives at the home in the key, no other node is asked. */
    JobRow knownJob(JobKey job) throws OperatorException;

    /** Returns the further parts of a job that have a report, in their order. Waits for the nodes. */
    List<JobRow> furtherParts(JobRow first);

    /** Asks all nodes for the parts of a job that have a report. */
    List<JobRow> allParts(String wholeId);

    /** Returns a node that takes the orders for stored jobs. */
    String storingNode() throws OperatorException;

    /** Waits for the answer of a node. */
    default <R> R ask(String node, NodeRequest<R> request) throws OperatorException {
        return Answers.await(send(node, request));
    }

    /** Sends a request, and returns at once. A request to a silent node ends with an error. */
    <R> CompletableFuture<R> send(String node, NodeRequest<R> request);

    /** Cancels the move of the engine for the processes of a job, and returns its target. */
    String cancelMove(JobKey job) throws OperatorException;
}
