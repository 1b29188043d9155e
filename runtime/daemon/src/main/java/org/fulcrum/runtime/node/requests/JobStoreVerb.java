package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.api.request.JsonText;
import org.fulcrum.runtime.jobmanager.order.SiteJobAccess;
import org.fulcrum.runtime.node.operator.ClusterOperator;

/** Handles the requests about the checkpoint directory and the protection of jobs. */
record JobStoreVerb(ClusterOperator.MemberParts member, SiteJobAccess site, RequestFields fields) {
    /** Asks all nodes about the checkpoint directory, or lets one node seal all jobs with its newest key. */
    JsonObject check() throws OperatorException {
        boolean reseals = fields.flag("reseal");
        List<CompletableFuture<JsonText>> answers = (reseals
                        ? List.of(site.storingNode())
                        : site.siteJobs().storingNodes())
                .stream()
                        .map(node -> site.send(node, new JobRequest.CheckStore(reseals)))
                        .toList();
        JsonArray reports = new JsonArray();
        for (CompletableFuture<JsonText> answer : answers) {
            reports.add(JsonParser.parseString(LocalReplies.awaitEnd(answer).text()));
        }
        return LocalReplies.ok("nodes", reports);
    }

    /** Returns the lines for {@code status}: a problem of the directory, and the unprotected jobs of the site. */
    JsonObject attention() {
        JsonArray lines = new JsonArray();
        member.nodeParts().flatMap(local -> local.jobs().storeProblem()).ifPresent(lines::add);
        site.siteJobs().unprotected(site.view().reader()).stream()
                .filter(job -> site.view().seesProgramsOf(job.uid()))
                .forEach(job -> lines.add("job %s%s of %s on %s: %s"
                        .formatted(
                                job.id(),
                                job.title().isEmpty() ? "" : " (" + job.title() + ")",
                                job.user(),
                                job.home(),
                                job.detail())));
        return LocalReplies.ok("attention", lines);
    }

    /** Answers a launcher whose job has just got its guard. */
    JsonObject notice(int launcherPid) {
        return LocalReplies.ok(
                "notice",
                new JsonPrimitive(member.nodeParts()
                        .flatMap(local -> local.jobs().protectionStarts().takeNotice(launcherPid))
                        .orElse("")));
    }
}
