package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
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
import org.fulcrum.runtime.slurm.JobAccounting;
import org.fulcrum.runtime.slurm.requeue.SlurmJobs;
import org.fulcrum.runtime.slurm.requeue.StoredSlurmJobs;

/**
 * Answers the requests that only read the state of jobs.
 *
 * @param callerPid the process that has sent the request
 */
record JobQueries(
        ClusterOperator.MemberParts member, SiteJobAccess site, JobArgument name, RequestFields fields, int callerPid) {
    /** The readers in C have room for 1,024 bytes. */
    private static final int MAX_DETAIL_CHARS = 250;

    /** Only the youngest jobs get their totals, because sstat asks the nodes of each job. */
    private static final int MAX_TOTALS = 100;

    JsonObject list() throws OperatorException {
        JobSurvey survey = fields.optionalText("job").isPresent() ? site.find(Job.wholeId(name.id())) : site.survey();
        List<JobRow> jobs = fields.optionalText("job").isPresent()
                ? PartRows.join(withParts(site.visibleJobs(survey)))
                : withoutEndedInSlurm(PartRows.join(site.visibleJobs(survey)));
        JsonArray listed = JobJson.GSON.toJsonTree(jobs).getAsJsonArray();
        JsonObject answer = LocalReplies.ok("jobs", listed);
        if (fields.flag("handles") && jobs.stream().anyMatch(job -> job.slurm() != null)) {
            member.nodeParts()
                    .ifPresent(node -> addFromSlurm(node.jobs().slurm().stored(), jobs, listed));
        }
        answer.add("answered", JobJson.GSON.toJsonTree(survey.answered()));
        answer.add("silent", JobJson.GSON.toJsonTree(survey.silent()));
        answer.addProperty("self", site.self());
        LocalReplies.addCaller(answer, site.view().reader());
        return answer;
    }

    /** Adds what only Slurm knows. Scripts and waits that poll the list do not ask for this. */
    private void addFromSlurm(StoredSlurmJobs slurm, List<JobRow> jobs, JsonArray listed) {
        Map<String, Long> moved = new HashMap<>();
        for (JobRow job : jobs.reversed()) {
            if (fields.flag("totals") && job.slurm() != null && job.epoch() > 1 && moved.size() < MAX_TOTALS) {
                moved.put(job.slurm().id(), Instant.parse(job.started()).getEpochSecond());
            }
        }
        Map<String, JobAccounting.Total> totals = slurm.totals(moved);
        UnaryOperator<String> handles = slurm.handles();
        for (JsonElement job : listed) {
            if (job.getAsJsonObject().get("slurm") instanceof JsonObject ofSlurm) {
                String id = ofSlurm.get("id").getAsString();
                if (!(ofSlurm.get("handle") instanceof JsonPrimitive)) { // Slurm may have forgotten a stored job
                    ofSlurm.addProperty("handle", handles.apply(id));
                }
                ofSlurm.add("total", JobJson.GSON.toJsonTree(totals.get(id)));
            }
        }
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
        JobSurvey survey = site.find(id);
        List<JobRow> rows = site.visibleJobs(survey);
        if (survey.silent().contains(Job.STORAGE)
                && rows.stream().allMatch(job -> job.state().equals(JobRow.UNREACHABLE))) {
            member.nodeParts().ifPresent(node -> node.jobs().slurm().noteFailingStore(callerPid, id));
        }
        for (JobRow job : rows) {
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
