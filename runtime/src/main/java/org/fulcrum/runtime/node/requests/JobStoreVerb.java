package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.cluster.message.JobRequest;

/** Handles the request about the checkpoint directory. */
record JobStoreVerb(SiteJobAccess site, RequestFields fields) {
    /** Asks all nodes about the checkpoint directory, or lets one node seal all jobs with its newest key. */
    JsonObject check() throws OperatorException {
        boolean reseals = fields.flag("reseal");
        List<CompletableFuture<String>> answers = (reseals
                        ? List.of(site.storingNode())
                        : site.siteJobs().storingNodes())
                .stream()
                        .map(node -> site.member()
                                .requests()
                                .askAboutJobs(
                                        node,
                                        new JobRequest.CheckStore(reseals),
                                        site.view().reader()))
                        .toList();
        JsonArray reports = new JsonArray();
        for (CompletableFuture<String> answer : answers) {
            reports.add(JsonParser.parseString(LocalReplies.awaitEnd(answer)));
        }
        return LocalReplies.ok("nodes", reports);
    }
}
