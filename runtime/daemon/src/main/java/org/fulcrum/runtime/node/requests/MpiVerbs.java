package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.mpi.MpiJobStatus;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.node.operator.ClusterOperator;

/** Handles the verb {@code mpi-explain}, which returns the MPI jobs of some processes. */
final class MpiVerbs {
    /** A silent host must not delay the verdict of {@code explain} for longer, in milliseconds. */
    private static final long TIMEOUT_MILLIS = 3_000;

    private MpiVerbs() {}

    /** Asks the nodes of the local site that run the processes, until one of them knows an MPI job. */
    static JsonObject explain(ClusterOperator.MemberParts member, ClusterOperator operator, RequestFields fields)
            throws OperatorException {
        Map<String, List<ProcessKey>> byNode = new TreeMap<>();
        for (String word : fields.texts("processes")) {
            Optional<ProcessKey> process = ProcessKey.parse(word, member.self());
            process.flatMap(key -> member.clusterState().homeReport(key.home(), key.pid()))
                    .map(HomeReport::node)
                    .filter(node ->
                            node.equals(member.self()) || member.requests().isInLocalSite(node))
                    .ifPresent(node ->
                            byNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(process.orElseThrow()));
        }
        for (Map.Entry<String, List<ProcessKey>> node : byNode.entrySet()) {
            var answer = operator.sendTo(node.getKey(), new NodeRequest.ExplainMpiJobs(node.getValue(), ""));
            List<MpiJobStatus> jobs = LocalReplies.awaitAtMost(answer, TIMEOUT_MILLIS)
                    .orElseThrow(() -> new OperatorException("no-answer", "node " + node.getKey() + " did not answer"));
            if (!jobs.isEmpty()) {
                return LocalReplies.withResult("mpiJobs", jobs);
            }
        }
        return LocalReplies.withResult("mpiJobs", List.of());
    }
}
