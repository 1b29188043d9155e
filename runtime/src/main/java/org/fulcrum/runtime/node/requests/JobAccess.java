package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonElement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.node.jobs.JobRow;

/** Finds the jobs that one caller may see, and sends this caller's requests to nodes. Thread-safe. */
interface JobAccess {
    /** Returns the latest report about a job or a part. Waits for the nodes. */
    JobRow knownJob(String id) throws OperatorException;

    /** Returns the further parts of a job that have a report, in their order. Waits for the nodes. */
    List<JobRow> furtherParts(JobRow first);

    /** Returns a node that takes the orders for stored jobs. */
    String storingNode() throws OperatorException;

    /** Waits for the answer of a node. */
    JsonElement ask(String node, JobRequest request) throws OperatorException;

    /** Orders a move, and returns at once. */
    CompletableFuture<MoveResult> order(String node, JobRequest order);
}
