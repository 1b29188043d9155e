package org.fulcrum.runtime.cli.doctor;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.jobmanager.StoreReport;
import org.fulcrum.runtime.jobmanager.survey.JobJson;
import org.fulcrum.runtime.member.config.Diagnosis;
import org.fulcrum.runtime.member.config.Diagnosis.Level;
import org.fulcrum.runtime.member.socket.LocalClient;

/** Compares how the nodes see the checkpoint directory and the key of its seal. */
final class StoreCheck {
    private static final String CHECK = "checkpoints";
    private static final long TIMEOUT_SECONDS = 40;

    private StoreCheck() {}

    static List<Diagnosis> run(Path socket) {
        JsonObject request = new JsonObject();
        request.addProperty("verb", "job-store");
        try (LocalClient node = LocalClient.connect(socket)) {
            CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS).execute(node::close);
            JsonObject answer = node.ask(request, _ -> {});
            if (!answer.has("nodes")) {
                throw new IOException(String.valueOf(answer.get("message")));
            }
            return compare(List.of(JobJson.GSON.fromJson(answer.get("nodes"), StoreReport[].class)));
        } catch (IOException e) {
            return List.of(Level.NOTE.of(
                    CHECK,
                    "the nodes were not compared: " + e.getMessage(),
                    "run `fulcrum doctor` again when all nodes answer"));
        }
    }

    /** The first report is that of the local node. */
    static List<Diagnosis> compare(List<StoreReport> reports) {
        if (reports.stream().allMatch(report -> report.directory().isEmpty())) {
            return List.of();
        }
        StoreReport own = reports.getFirst();
        List<Diagnosis> results = new ArrayList<>();
        own.problems()
                .forEach(problem -> results.add(
                        Level.ERROR.of(CHECK, problem, "correct that; `fulcrum kill` removes a job that is damaged")));
        for (StoreReport other : reports.subList(1, reports.size())) {
            if (!other.directory().equals(own.directory())) {
                results.add(Level.ERROR.of(
                        CHECK,
                        other.node() + " and " + own.node() + " differ in checkpoint.directory",
                        "give all nodes the same value, and restart them"));
            } else if (!other.problems().isEmpty() && !other.problems().equals(own.problems())) {
                results.add(Level.ERROR.of(
                        CHECK, other.node() + ": " + other.problems().getFirst(), "run `fulcrum doctor` there"));
            } else if (!other.keys().equals(own.keys())) {
                results.add(Level.ERROR.of(
                        CHECK,
                        other.node() + " seals stored jobs with the keys " + other.keys() + ", and " + own.node()
                                + " with " + own.keys(),
                        "copy the same cluster.key, or checkpoint.key, to all nodes"));
            }
        }
        own.leaseWarnings()
                .forEach(warning -> results.add(
                        Level.WARNING.of(CHECK, warning, "raise checkpoint.lease on all nodes, and restart them")));
        if (own.overdue() > 0) {
            results.add(Level.WARNING.of(
                    CHECK,
                    own.overdue() + " of the stored jobs have been stored for more than 30 days",
                    "see `fulcrum jobs --state stored`; resume them, or end them with `fulcrum kill`"));
        }
        return results.isEmpty()
                ? List.of(Diagnosis.ok(
                        CHECK,
                        own.directory() + " has " + own.jobs() + " stored jobs, and all nodes have the keys "
                                + own.keys()))
                : results;
    }
}
