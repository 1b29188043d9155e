package org.fulcrum.runtime.cli.setup;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Table;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.member.socket.LocalClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "forbid",
        description = {
            "Lets all nodes of the site refuse a node or person. Requires the role admin.",
            "Cuts all connections of a node at once. That ends its guests, its programs on other nodes, and its jobs with other nodes."
        },
        footer = {
            "",
            "To save these programs, drain the node first. If the node had cluster.key, also run `fulcrum key rotate`."
        })
final class KeyForbidVerb extends Verb {
    @Parameters(paramLabel = "NODE|PERSON", description = "The name.")
    private String name = "";

    @Option(
            names = {"--plan", "--dry-run"},
            description = "Only show which programs would end.")
    private boolean plan;

    @Override
    protected int run(LocalClient node) throws IOException {
        JsonObject request = request(plan ? "forbid-plan" : "forbid");
        request.addProperty("name", name);
        if (plan) {
            return show(node, request, "plan", ended -> planLines(ended.getAsJsonObject()));
        }
        JsonObject answer = ask(node, request, Verb::ignoreProgress);
        if (!isOk(answer)) {
            return printRefusal(answer);
        }
        if (json()) {
            print(answer.get("forbidden"));
        } else {
            out().println(KeyStatusVerb.forbiddenLine(answer.get("forbidden")));
        }
        // The JSON of this verb is an array of names, which has no place for the programs.
        PrintWriter report = json() ? err() : out();
        if (answer.has("ended")) {
            lines(answer.getAsJsonObject("ended"), "ended").forEach(report::println);
        }
        report.flush();
        return ExitStatus.DONE;
    }

    private static List<String> planLines(JsonObject ended) {
        List<String> lines = lines(ended, "would end");
        return lines.isEmpty() ? List.of("no program would end") : lines;
    }

    private static List<String> lines(JsonObject ended, String verb) {
        List<String> lines = new ArrayList<>();
        Table table = new Table("PROCESS", "USER", "COMMAND");
        JsonArray programs = ended.getAsJsonArray("programs");
        for (JsonElement element : programs) {
            JsonObject program = element.getAsJsonObject();
            table.row(
                    Tables.text(program, "process"),
                    Tables.text(program, "user"),
                    PlainText.shortened(Tables.text(program, "command"), 60));
        }
        if (!programs.isEmpty()) {
            lines.add(verb + " " + programs.size() + (programs.size() == 1 ? " program:" : " programs:"));
            lines.addAll(table.lines());
        }
        ended.getAsJsonArray("errors")
                .forEach(error -> lines.add("the list may be incomplete: " + PlainText.of(error.getAsString())));
        return lines;
    }
}
