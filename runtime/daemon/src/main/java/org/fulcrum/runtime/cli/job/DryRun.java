package org.fulcrum.runtime.cli.job;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import org.fulcrum.runtime.api.unit.ByteSize;
import org.fulcrum.runtime.cli.select.ProgramWords;
import org.fulcrum.runtime.cli.text.Amount;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Targets;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.member.socket.LocalClient;
import org.jspecify.annotations.Nullable;

/**
 * Prints what a command would do, for {@code explain} and {@code --dry-run}.
 *
 * @param to null for only the checks that need no target
 */
public record DryRun(Verb verb, LocalClient node, @Nullable String to, boolean nohup, boolean resetsConnections) {
    /** Prints a verdict per program, and returns the exit status. */
    public int check(Targets programs, Predicate<String> isJob) throws IOException {
        return verb.forEach(programs, id -> explain(id, isJob.test(id), programs.isList() ? id + " " : ""));
    }

    /** Prints the jobs that an action would reach, and returns the exit status. */
    static int list(Verb verb, LocalClient node, Targets jobs, String action) throws IOException {
        return verb.forEach(jobs, id -> {
            List<JsonObject> found = Tables.objects(verb.require(node, ProgramWords.question(id)), "jobs");
            if (found.isEmpty()) {
                return verb.fail(ExitStatus.REFUSED, "no such job");
            }
            JsonObject job = found.getFirst();
            if (verb.json()) {
                verb.print(job);
            } else {
                verb.out()
                        .printf(
                                "would %s job %s (%s, %s): %s%n",
                                action,
                                Tables.text(job, "id"),
                                Tables.text(job, "user"),
                                Tables.text(job, "state"),
                                Tables.text(job, "command"));
                verb.out().flush();
            }
            return ExitStatus.DONE;
        });
    }

    private int explain(String process, boolean job, String prefix) throws IOException {
        JsonObject request = Verb.request(job ? "job-explain" : "explain");
        request.addProperty(job ? "job" : "process", process);
        request.addProperty("nohup", nohup);
        request.addProperty("resetConnections", resetsConnections);
        if (to != null) {
            request.addProperty("to", to);
        }
        JsonObject answer = node.ask(request, Verb::ignoreProgress);
        if (!Verb.isOk(answer)) {
            return verb.printRefusal(answer);
        }
        JsonObject verdict = answer.getAsJsonObject("verdict");
        boolean possible = verdict.get("possible").getAsBoolean();
        MpiExplanation mpi = to == null ? MpiExplanation.of(verb, node, process, job) : new MpiExplanation(List.of());
        if (verb.json()) {
            mpi.addTo(verdict);
            verb.print(verdict);
        } else {
            verb.out().print(prefix);
            printVerdict(verdict, possible);
            mpi.lines().forEach(verb.out()::println);
            verb.out().flush();
        }
        return possible
                ? ExitStatus.DONE
                : verb.fail(ExitStatus.REFUSED, process + " cannot move" + (to == null ? "" : " to " + to));
    }

    private void printVerdict(JsonObject verdict, boolean possible) {
        verb.out()
                .println(
                        possible
                                ? "can move: %s, pause about %s, about %s in all"
                                        .formatted(
                                                ByteSize.of(Tables.longValue(verdict, "estimatedBytes")),
                                                Amount.millis(Tables.doubleValue(verdict, "estimatedPauseMillis")),
                                                Amount.millis(Tables.doubleValue(verdict, "estimatedTotalMillis")))
                                : "cannot move");
        for (JsonElement element : verdict.getAsJsonArray("reasons")) {
            JsonObject reason = element.getAsJsonObject();
            verb.out()
                    .println("  %s %s: %s"
                            .formatted(
                                    Tables.text(reason, "severity").toLowerCase(Locale.ROOT),
                                    Tables.text(reason, "code"),
                                    Tables.text(reason, "text")));
        }
        verb.out().flush();
    }
}
