package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.jobmanager.order.SiteJobAccess;
import org.fulcrum.runtime.jobmanager.survey.JobJson;
import org.fulcrum.runtime.jobmanager.survey.JobRow;
import org.fulcrum.runtime.jobmanager.survey.JobSurvey;
import org.fulcrum.runtime.jobmanager.survey.PartRows;
import org.fulcrum.runtime.node.operator.ClusterOperator;
import org.fulcrum.runtime.slurm.requeue.SlurmJobs;

/**
 * Answers the requests that only read the state of jobs.
 *
 * @param callerPid the process that has sent the request
 */
record JobQueries(
        ClusterOperator.MemberParts member, SiteJobAccess site, JobArgument name, RequestFields fields, int callerPid) {
    /** The readers in C have room for 1,024 bytes. */
    private static final int MAX_DETAIL_CHARS = 250;

    JsonObject list() throws OperatorException {
        JobSurvey survey = fields.optionalText("job").isPresent() ? site.find(Job.wholeId(name.id())) : site.survey();
        JsonObject answer = LocalReplies.ok(
                "jobs",
                JobJson.GSON.toJsonTree(
                        fields.optionalText("job").isPresent()
                                ? PartRows.join(withParts(site.visibleJobs(survey)))
                                : withoutEndedInSlurm(PartRows.join(site.visibleJobs(survey)))));
        answer.add("answered", JobJson.GSON.toJsonTree(survey.answered()));
        answer.add("silent", JobJson.GSON.toJsonTree(survey.silent()));
        answer.addProperty("self", site.self());
        LocalReplies.addCaller(answer, site.view().reader());
        return answer;
    }

    private List<JobRow> withParts(List<JobRow> jobs) {
        return jobs.stream()
                .flatMap(job -> Stream.concat(Stream.of(job), site.furtherParts(job).stream()))
                .toList();
    }

    /** A former home does not learn of a job's end. But Slurm knows it, even if the last home is off. */
    private static List<JobRow> withoutEndedInSlurm(List<JobRow> jobs) {
        Function<JobRow, String> unreachableId =
                job -> job.slurm() != null && job.state().equals(JobRow.UNREACHABLE)
                        ? job.slurm().id()
                        : "";
        Set<String> ended = SlurmJobs.endedAmong(
                jobs.stream().map(unreachableId).filter(id -> !id.isEmpty()).collect(Collectors.toSet()));
        return jobs.stream()
                .filter(job -> !ended.contains(unreachableId.apply(job)))
                .toList();
    }

    /**
     * The answer is short, for {@code fulcrum-run} and {@code fulcrum-slurm}. It has a status only after the end; -1
     * means unknown. It has a pid only while the job lives on this node.
     */
    JsonObject state() throws OperatorException {
        String id = name.id();
        JsonObject answer = LocalReplies.ok("id", new JsonPrimitive(id));
        if (member.nodeParts().isPresent()
                && member.nodeParts().get().jobs().slurm().isWaitingHolder(callerPid, id)) {
            return answer;
        }
        for (JobRow job : site.visibleJobs(site.find(id))) {
            if (job.ended() != null) {
                answer.addProperty("status", Objects.requireNonNullElse(job.status(), -1));
            } else if (job.home().equals(site.self()) && !job.processes().isEmpty()) {
                answer.addProperty("pid", job.pid());
                if (!job.detail().isEmpty()) {
                    answer.addProperty("detail", PlainText.shortened(job.detail(), MAX_DETAIL_CHARS));
                }
            } else if (!job.state().equals(JobRow.UNREACHABLE)) {
                answer.addProperty("moving", true);
            }
            if (!job.parts().isEmpty()) {
                answer.addProperty("network", true);
            }
            JobRow.Slurm slurm = job.slurm();
            if (slurm != null && job.state().equals(JobRow.STORED)) {
                member.nodeParts().ifPresent(node -> node.jobs().slurm().noteProxy(callerPid, id, slurm.id()));
            }
        }
        return answer;
    }

    JsonObject checkSignal() throws OperatorException {
        boolean isOfShutdown = member.nodeParts().isPresent()
                && member.nodeParts()
                        .get()
                        .jobs()
                        .moves()
                        .isOfShutdown(fields.number("signal"), fields.numberOrZero("pid"), fields.flag("own"));
        return LocalReplies.ok("shutdown", new JsonPrimitive(isOfShutdown));
    }
}
