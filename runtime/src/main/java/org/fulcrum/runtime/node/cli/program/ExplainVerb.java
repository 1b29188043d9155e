package org.fulcrum.runtime.node.cli.program;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Locale;
import org.fulcrum.runtime.node.cli.text.Amount;
import org.fulcrum.runtime.node.cli.text.ExitStatus;
import org.fulcrum.runtime.node.cli.text.Tables;
import org.fulcrum.runtime.node.cli.text.Verb;
import org.fulcrum.runtime.node.socket.LocalClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "explain",
        description =
                "Checks whether a process can move. Shows the reasons, the memory to transfer, and the expected pause and duration.",
        footer = {
            "",
            "The process does not change. Exit status: 0 the process can move; 1 it cannot.",
            "",
            "Examples:",
            "  fulcrum explain 4711          only the checks that do not depend on a target",
            "  fulcrum explain 4711 n2       move to node n2",
            "  fulcrum explain n3:4711 best  move to the best node; the home node of the process is n3"
        })
public final class ExplainVerb extends Verb {
    @Parameters(
            index = "0",
            paramLabel = "PID|NODE:PID",
            description = "The process; NODE is its home node (default: this node).")
    private String process = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "NODE|home|best", description = "Target of the move.")
    private @Nullable String to;

    @Option(names = "--job", description = "Check a whole job. Name the job by its id or by one of its processes.")
    private boolean job;

    @Option(names = "--nohup", description = "With --job: free the job from terminals and pipes of its old home.")
    private boolean nohup;

    @Override
    protected int run(LocalClient node) throws IOException {
        if (nohup && !job) {
            return fail(ExitStatus.USAGE, "--nohup requires --job");
        }
        JsonObject request = request(job ? "job-explain" : "explain");
        request.addProperty(job ? "job" : "process", process);
        request.addProperty("nohup", nohup);
        if (to != null) {
            request.addProperty("to", to);
        }
        JsonObject answer = node.ask(request, Verb::ignoreProgress);
        if (!isOk(answer)) {
            return printRefusal(answer);
        }
        JsonObject verdict = answer.getAsJsonObject("verdict");
        boolean possible = verdict.get("possible").getAsBoolean();
        if (json()) {
            print(verdict);
        } else {
            printVerdict(verdict, possible);
        }
        return possible
                ? ExitStatus.DONE
                : fail(ExitStatus.REFUSED, process + " cannot move" + (to == null ? "" : " to " + to));
    }

    private void printVerdict(JsonObject verdict, boolean possible) {
        out().println(
                        possible
                                ? "can move: %s, pause about %s, about %s in all"
                                        .formatted(
                                                Amount.bytes(Tables.longValue(verdict, "estimatedBytes")),
                                                Amount.millis(Tables.doubleValue(verdict, "estimatedPauseMillis")),
                                                Amount.millis(Tables.doubleValue(verdict, "estimatedTotalMillis")))
                                : "cannot move");
        for (JsonElement element : verdict.getAsJsonArray("reasons")) {
            JsonObject reason = element.getAsJsonObject();
            out().println("  %s %s: %s"
                    .formatted(
                            Tables.text(reason, "severity").toLowerCase(Locale.ROOT),
                            Tables.text(reason, "code"),
                            Tables.text(reason, "text")));
        }
        out().flush();
    }
}
