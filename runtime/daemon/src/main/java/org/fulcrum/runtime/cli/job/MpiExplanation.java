package org.fulcrum.runtime.cli.job;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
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

    /** The answers of a daemon of release 0.4, local or remote. Such a daemon has no planner. */
    private static final Set<String> RELEASE_04_CODES = Set.of("unknown-verb", "other-release");

    /** Asks the daemon. After a failure, prints a warning and returns no job, because the verdict still holds. */
    static MpiExplanation of(Verb verb, LocalClient node, String program, boolean isJob) throws IOException {
        Stream<String> names = isJob
                ? ask(verb, node, ProgramWords.question(program), "jobs").stream()
                        .flatMap(ProgramWords::processesIn)
                : Stream.of(program);
        JsonArray processes = new JsonArray();
        names.limit(MAX_PROCESSES).forEach(processes::add);
        JsonObject request = Verb.request("mpi-explain");
        request.add("processes", processes);
        return new MpiExplanation(ask(verb, node, request, "mpiJobs"));
    }

    private static List<JsonObject> ask(Verb verb, LocalClient node, JsonObject request, String list)
            throws IOException {
        JsonObject answer = node.ask(request, Verb::ignoreProgress);
        if (Verb.isOk(answer)) {
            return Tables.objects(answer, list);
        }
        if (!RELEASE_04_CODES.contains(Tables.text(answer, "code"))) {
            verb.warn("cannot check whether this is an MPI job: " + Tables.text(answer, "message"));
        }
        return List.of();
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
