package org.fulcrum.runtime.jobmanager.order;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.api.request.ProcessRequest;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.cluster.request.NodeRequests;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.jobmanager.survey.JobJson;
import org.fulcrum.runtime.jobmanager.survey.JobRow;
import org.fulcrum.runtime.jobmanager.survey.JobSurvey;
import org.fulcrum.runtime.jobmanager.survey.SiteJobs;
import org.fulcrum.runtime.member.membership.Membership;
import org.fulcrum.runtime.member.membership.Visibility;
import org.fulcrum.runtime.security.Caller;

/**
 * The {@link JobAccess} to the nodes of the local site.
 *
 * @param likelyHome the node that is asked first for a job; empty for the checkpoint directory
 * @param isLeader whether the requests are the steps of an order that this node has received
 */
public record SiteJobAccess(Membership membership, Visibility view, String likelyHome, boolean isLeader)
        implements JobAccess {
    /** Creates the access of a command or a console. */
    public SiteJobAccess(Membership membership, Visibility view, String likelyHome) {
        this(membership, view, likelyHome, false);
    }

    /** Returns the nodes of the site. */
    public SiteJobs siteJobs() {
        return new SiteJobs(membership);
    }

    /** Returns the sender of requests to nodes. */
    public NodeRequests requests() {
        return membership.controlPlane().requests();
    }

    /** Returns the name of this member. */
    public String self() {
        return membership.name();
    }

    @Override
    public Caller caller() {
        return view.reader();
    }

    /** Asks all nodes for all jobs. */
    public JobSurvey survey() {
        return siteJobs().survey("", view.reader());
    }

    /** Asks for one job, at its likely home first. */
    public JobSurvey find(String id) {
        return siteJobs().find(id, likelyHome, view.reader());
    }

    /** Returns the jobs of a survey that the caller may see. */
    public List<JobRow> visibleJobs(JobSurvey survey) {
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
    public JobRow knownJob(JobKey job) throws OperatorException {
        Optional<JobRow> atHome = job.pid() == 0
                ? Optional.empty()
                : Stream.of(JobJson.read(ask(job.home(), new JobRequest.ListJobs(job.id())), JobRow[].class))
                        .filter(row -> row.isLiving() && row.key().equals(job))
                        .findFirst();
        return atHome.isPresent() ? atHome.get() : knownJob(job.id());
    }

    @Override
    public List<JobRow> allParts(String wholeId) {
        return visibleJobs(survey()).stream()
                .filter(part -> Job.wholeId(part.id()).equals(wholeId))
                .toList();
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

    @Override
    public <R> CompletableFuture<R> send(String node, NodeRequest<R> request) {
        return isLeader && node.equals(self())
                ? requests().carryOutStep(request, caller())
                : requests().send(node, request, caller());
    }

    @Override
    public String cancelMove(JobKey job) throws OperatorException {
        return Answers.await(requests().send(job.home(), new ProcessRequest.CancelMove(job.pid()), caller()));
    }
}
