package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.List;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.jobmanager.order.SiteJobAccess;
import org.fulcrum.runtime.jobmanager.survey.JobRow;

/** Handles the request that resumes or discards the frozen copy of a job in doubt. */
record JobResolution(SiteJobAccess site, JobArgument name, RequestFields fields) {
    JsonObject resolve() throws OperatorException {
        boolean resumes = switch (fields.text("decision")) {
            case "resume" -> true;
            case "discard" -> false;
            default -> throw new OperatorException("bad-request", "\"decision\" must be resume or discard");
        };
        String id = name.id();
        // A search for one job would end at the first node on which the job runs.
        List<JobRow> rows = site.survey().rows().stream()
                .filter(row -> row.id().equals(id) && site.view().seesProgramsOf(row.uid()))
                .toList();
        List<String> frozen = homes(rows, JobRow.IN_DOUBT);
        List<String> running = homes(rows, JobRow.RUNNING);
        if (resumes && !frozen.isEmpty() && !running.isEmpty()) {
            throw new OperatorException(
                    "job-runs",
                    "job " + id + " already runs on " + running.getFirst() + "; its frozen copy can only be discarded");
        }
        if (frozen.size() > 1 && !frozen.contains(site.self())) {
            throw new OperatorException(
                    "in-doubt",
                    String.join(" and ", frozen) + " have frozen copies of job " + id
                            + "; run this command on the node whose copy you mean");
        }
        JsonObject answer = LocalReplies.ok(
                "node",
                new JsonPrimitive(site.ask(
                        frozen.size() == 1 ? frozen.getFirst() : site.self(), new JobRequest.Resolve(id, resumes))));
        answer.addProperty("job", id);
        return answer;
    }

    private static List<String> homes(List<JobRow> rows, String state) {
        return rows.stream()
                .filter(row -> row.state().equals(state) && row.stored() == null)
                .map(JobRow::home)
                .toList();
    }
}
