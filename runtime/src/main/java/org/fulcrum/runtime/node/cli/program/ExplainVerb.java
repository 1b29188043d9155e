package org.fulcrum.runtime.node.cli.program;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.fulcrum.runtime.api.unit.ByteSize;
import org.fulcrum.runtime.node.cli.select.JobFilter;
import org.fulcrum.runtime.node.cli.select.NodeNames;
import org.fulcrum.runtime.node.cli.select.ProcessFilter;
import org.fulcrum.runtime.node.cli.text.Amount;
import org.fulcrum.runtime.node.cli.text.ExitStatus;
import org.fulcrum.runtime.node.cli.text.Tables;
import org.fulcrum.runtime.node.cli.text.Targets;
import org.fulcrum.runtime.node.cli.text.Verb;
import org.fulcrum.runtime.node.socket.LocalClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "explain",
        description =
                "Checks whether a process can move. Shows the reasons, the memory to transfer, and the expected pause and duration.",
        footer = {
            "",
            "The process does not change. Exit status: 0 the process can move; 1 it cannot; 3 only some can.",
            "",
            "Examples:",
            "  fulcrum explain 4711          only the checks that do not depend on a target",
            "  fulcrum explain 4711 n2       move to node n2",
            "  fulcrum explain n3:4711 best  move to the best node; the home node of the process is n3"
        })
public final class ExplainVerb extends Verb {
    @Parameters(
            arity = "0..*",
            hideParamSyntax = true,
            paramLabel = "[PID|NODE:PID]... [NODE|home|best]",
            description =
                    "The processes, unless filters select them; then the target. In NODE:PID, NODE is the home node.")
    private List<String> words = List.of();

    @Mixin
    private ProcessFilter filter = new ProcessFilter();

    @Option(names = "--job", description = "Check a whole job. Name the job by its id or by one of its processes.")
    private boolean job;

    @Option(names = "--nohup", description = "With --job: free the job from terminals and pipes of its old home.")
    private boolean nohup;

    @Override
    protected int run(LocalClient node) throws IOException {
        if (nohup && !job) {
            return fail(ExitStatus.USAGE, "--nohup requires --job");
        }
        NodeNames nodes = NodeNames.of(node);
        boolean hasTarget = words.size() > (filter.isSet() ? 0 : 1)
                && (nodes.knows(words.getLast()) || !JobFilter.namesPrograms(words.getLast()));
        String to = hasTarget ? nodes.resolveDestination(words.getLast()) : null;
        List<String> programs = words.subList(0, words.size() - (hasTarget ? 1 : 0));
        Targets targets = job ? filter.jobTargets(this, node, programs) : filter.processTargets(this, node, programs);
        return forEach(targets, process -> explain(node, process, to, targets.isList() ? process + " " : ""));
    }

    private int explain(LocalClient node, String process, @Nullable String to, String prefix) throws IOException {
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
            out().print(prefix);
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
                                                ByteSize.of(Tables.longValue(verdict, "estimatedBytes")),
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
