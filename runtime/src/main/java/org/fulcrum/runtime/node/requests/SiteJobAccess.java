package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.node.jobs.JobRow;
import org.fulcrum.runtime.node.jobs.JobSurvey;
import org.fulcrum.runtime.node.jobs.SiteJobs;
import org.fulcrum.runtime.node.membership.Visibility;
import org.fulcrum.runtime.node.operator.ClusterOperator;

/**
 * The {@link JobAccess} to the nodes of the local site.
 *
 * @param likelyHome the node that is asked first for a job; empty for the checkpoint directory
 */
record SiteJobAccess(ClusterOperator.MemberParts member, Visibility view, String likelyHome) implements JobAccess {
    SiteJobs siteJobs() {
        return new SiteJobs(member.membership());
    }

    /** Asks all nodes for all jobs. */
    JobSurvey survey() {
        return siteJobs().survey("", view.reader());
    }

    JobSurvey find(String id) {
        return siteJobs().find(id, likelyHome, view.reader());
    }

    List<JobRow> visibleJobs(JobSurvey survey) {
        return survey.jobs().stream()
                .filter(job -> view.seesProgramsOf(job.uid()))
                .toList();
    }

    @Override
    public JobRow knownJob(String id) throws OperatorException {
        return visibleJobs(find(id)).stream()
                .findFirst()
                .orElseThrow(() -> new OperatorException(
                        "unknown-job", "no node that answers knows job " + id + "; see `fulcrum jobs`"));
    }

    @Override
    public List<JobRow> furtherParts(JobRow first) {
        return siteJobs().furtherParts(first, view.reader()).stream()
                .filter(part -> view.seesProgramsOf(part.uid()))
                .toList();
    }

    @Override
    public String storingNode() throws OperatorException {
        return siteJobs().storingNodes().stream()
                .findFirst()
                .orElseThrow(() -> new OperatorException("no-node", "no node of this site can store jobs"));
    }

    /** Needs no timeout of its own, because a question to a silent node ends with an error. */
    @Override
    public JsonElement ask(String node, JobRequest request) throws OperatorException {
        return JsonParser.parseString(
                LocalReplies.awaitEnd(member.requests().askAboutJobs(node, request, view.reader())));
    }

    @Override
    public CompletableFuture<MoveResult> order(String node, JobRequest order) {
        return member.requests().moveJob(node, order, view.reader());
    }
}
