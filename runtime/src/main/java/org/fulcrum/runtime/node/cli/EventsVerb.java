package org.fulcrum.runtime.node.cli;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.node.socket.LocalClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "events",
        description = "Shows the audit log of this node: the orders that it has received or carried out, and refusals.",
        footer = {
            "",
            "Operators and administrators see all events. Other users see their own, and those of their programs.",
            "",
            "Examples:",
            "  fulcrum events",
            "  fulcrum events --last 1000 --json | jq '.[] | select(.result == \"denied\")'"
        })
final class EventsVerb extends Verb {
    @Option(
            names = {"-n", "--last"},
            paramLabel = "N",
            description = "Number of events, at most 1000 (${DEFAULT-VALUE}).")
    private int last = 50;

    @Override
    int run(LocalClient node) throws IOException {
        JsonObject request = request("events");
        request.addProperty("last", last);
        return show(node, request, "events", EventsVerb::lines);
    }

    private static List<String> lines(JsonElement events) {
        Table table = new Table("TIME", "CALLER", "ROLE", "ACTION", "OBJECT", "OWNER", "RESULT", "DETAIL");
        for (JsonElement element : events.getAsJsonArray()) {
            JsonObject event = element.getAsJsonObject();
            UnaryOperator<String> field = name -> event.has(name) ? Tables.text(event, name) : "";
            table.row(
                    field.apply("time").replaceFirst("\\.[0-9]+", ""),
                    field.apply("caller") + "@" + field.apply("origin"),
                    field.apply("role"),
                    field.apply("action"),
                    field.apply(field.apply("process").isEmpty() ? "node" : "process"),
                    field.apply("owner"),
                    field.apply("result"),
                    Stream.of("detail", "message")
                            .map(field)
                            .filter(text -> !text.isEmpty())
                            .collect(Collectors.joining(": ")));
        }
        return table.lines();
    }
}
