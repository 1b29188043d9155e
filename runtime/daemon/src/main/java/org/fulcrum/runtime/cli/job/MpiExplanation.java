package org.fulcrum.runtime.cli.job;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.mpi.MpiJobStatus;
import org.fulcrum.runtime.cli.select.ProgramWords;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.cluster.json.ApiJson;
import org.fulcrum.runtime.member.socket.LocalClient;

/**
 * The part of {@code explain} about the MPI jobs of a job or a process.
 *
 * @param jobs one {@link MpiJobStatus} per MPI job; empty for other programs
 */
record MpiExplanation(List<JsonObject> jobs) {
    /** Max number of processes in the question. One rank is enough to find its job. */
    private static final int MAX_PROCESSES = 256;

    /** Asks the daemon. One of an older release knows no MPI jobs. */
    static MpiExplanation of(LocalClient node, String program, boolean isJob) throws IOException {
        Stream<String> names = isJob
                ? ask(node, ProgramWords.question(program), "jobs").stream().flatMap(ProgramWords::processesIn)
                : Stream.of(program);
        JsonArray processes = new JsonArray();
        names.limit(MAX_PROCESSES).forEach(processes::add);
        JsonObject request = Verb.request("mpi-explain");
        request.add("processes", processes);
        return new MpiExplanation(ask(node, request, "mpiJobs"));
    }

    private static List<JsonObject> ask(LocalClient node, JsonObject request, String list) throws IOException {
        JsonObject answer = node.ask(request, Verb::ignoreProgress);
        return Verb.isOk(answer) ? Tables.objects(answer, list) : List.of();
    }

    void addTo(JsonObject verdict) {
        if (!jobs.isEmpty()) {
            verdict.add("mpiJobs", Tables.array(jobs));
        }
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        for (JsonObject json : jobs) {
            MpiJobStatus job = ApiJson.read(json, MpiJobStatus.class);
            lines.add("MPI job with " + job.size() + " ranks:");
            job.limits().forEach(limit -> lines.add("  " + limit));
            job.plans().forEach(plan -> lines.add("  " + plan.describe()));
            lines.add("  " + job.decision());
        }
        return lines;
    }
}
