package org.fulcrum.runtime.node.cli.cluster;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.EventExport;
import org.fulcrum.runtime.api.EventList;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.node.cli.text.ExitStatus;
import org.fulcrum.runtime.node.cli.text.Table;
import org.fulcrum.runtime.node.cli.text.Tables;
import org.fulcrum.runtime.node.cli.text.TimeConverter;
import org.fulcrum.runtime.node.cli.text.Verb;
import org.fulcrum.runtime.node.socket.ApiJson;
import org.fulcrum.runtime.node.socket.LocalClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "events",
        description =
                "Shows the events of the last 24 h in this site: moves, deaths, losses, drains, policy and sites.",
        footer = {
            "",
            "With --audit, shows the audit log of this node instead: the orders that it has received or carried out, and",
            "refusals. Operators and administrators see all its lines; other users see their own, and those of their programs.",
            "",
            "Examples:",
            "  fulcrum events --since 2h --kind death,loss",
            "  fulcrum events --node n2 --csv > n2.csv",
            "  fulcrum events --audit --last 1000 --json | jq '.[] | select(.result == \"denied\")'"
        })
public final class EventsVerb extends Verb {

    private static final int DEFAULT_AUDIT_LINES = 50;

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ssxxx", Locale.ROOT);

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description =
                    "Only events since an age (90s, 1h30m), a day (today, 2026-03-01) or a time (2026-03-01 12:00).")
    private Instant since = Instant.EPOCH;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "Only events before this time.")
    private Instant until = Instant.MAX;

    @Option(
            names = "--kind",
            paramLabel = "KIND",
            split = ",",
            description = "Only these kinds: move, death, loss, node, drain, policy, site.")
    private List<ClusterEvent.Kind> kinds = new ArrayList<>();

    @Option(
            names = "--node",
            paramLabel = "NODE",
            split = ",",
            description = "Only events about these nodes or their programs, in any letter case.")
    private List<String> nodeNames = new ArrayList<>();

    @Option(
            names = {"-n", "--last"},
            paramLabel = "N",
            description = "Only the last N events; with --audit at most 1000, and 50 by default.")
    private @Nullable Integer last;

    @Option(names = "--csv", description = "Print CSV for spreadsheets.")
    private boolean csv;

    @Option(names = "--audit", description = "Show the audit log of this node.")
    private boolean audit;

    @Override
    protected int run(LocalClient node) throws IOException {
        if (csv && json()) {
            return fail(ExitStatus.USAGE, "give either --csv or --json");
        }
        if (last != null && last < 1) {
            return fail(ExitStatus.USAGE, "--last must be a positive number");
        }
        return audit ? showAuditLog(node) : showEvents(node);
    }

    private int showAuditLog(LocalClient node) throws IOException {
        if (csv
                || !since.equals(Instant.EPOCH)
                || !until.equals(Instant.MAX)
                || !nodeNames.isEmpty()
                || !kinds.isEmpty()) {
            return fail(ExitStatus.USAGE, "--audit works only with --last and --json");
        }
        JsonObject request = request("events");
        request.addProperty("last", Objects.requireNonNullElse(last, DEFAULT_AUDIT_LINES));
        return show(node, request, "events", EventsVerb::auditLines);
    }

    private int showEvents(LocalClient node) throws IOException {
        JsonObject request = request("console");
        request.addProperty("call", "events");
        request.addProperty("since", since.toString());
        JsonObject answer = node.ask(request, Verb::ignoreProgress);
        if (!isOk(answer)) {
            return printRefusal(answer);
        }
        EventList list = ApiJson.read(answer.get("value"), EventList.class);
        List<ClusterEvent> matching =
                list.events().stream().filter(this::matches).toList();
        List<ClusterEvent> events =
                matching.subList(last == null ? 0 : Math.max(0, matching.size() - last), matching.size());
        if (csv || json()) {
            out().print(csv ? EventExport.csv(events) : EventExport.json(events));
        } else {
            eventLines(events).forEach(out()::println);
        }
        out().flush();
        warnOfUnknownNodes(node, list.events());
        if (!list.silentNodes().isEmpty()) {
            err().println("fulcrum: events may be missing, because these nodes did not answer: "
                    + PlainText.of(String.join(", ", list.silentNodes())));
        }
        if (list.truncated()) {
            err().println("fulcrum: older events are left out, because there are too many");
        }
        err().flush();
        return ExitStatus.DONE;
    }

    /** A node that has left the cluster is known by its events. */
    private void warnOfUnknownNodes(LocalClient node, List<ClusterEvent> events) throws IOException {
        Set<String> unknown = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        unknown.addAll(nodeNames);
        events.stream().flatMap(EventsVerb::nodesOf).forEach(unknown::remove);
        if (!unknown.isEmpty()) {
            JsonObject answer = node.ask(request("snapshot"), Verb::ignoreProgress);
            if (isOk(answer)) {
                answer.getAsJsonObject("snapshot")
                        .getAsJsonArray("nodes")
                        .forEach(known -> unknown.remove(Tables.text(known.getAsJsonObject(), "name")));
            }
        }
        unknown.forEach(
                name -> err().println("fulcrum: no node is called " + PlainText.of(name) + "; see `fulcrum nodes`"));
    }

    private static Stream<String> nodesOf(ClusterEvent event) {
        return Stream.concat(Stream.of(event.node(), event.to()), event.process().map(ProcessKey::home).stream());
    }

    private boolean matches(ClusterEvent event) {
        return (kinds.isEmpty() || kinds.contains(event.kind()))
                && event.time().toInstant().isBefore(until)
                && (nodeNames.isEmpty()
                        || nodesOf(event).anyMatch(name -> nodeNames.stream().anyMatch(name::equalsIgnoreCase)));
    }

    private static List<String> eventLines(List<ClusterEvent> events) {
        Table table = new Table("TIME", "KIND", "NODE", "TO", "PROCESS", "COMMAND", "ASKED BY", "RESULT", "DETAIL");
        for (ClusterEvent event : events) {
            table.row(
                    TIME.format(event.time()),
                    event.kind().word(),
                    event.node(),
                    event.to(),
                    event.process().map(ProcessKey::toString).orElse(""),
                    PlainText.shortened(event.command(), 30),
                    event.askedBy(),
                    event.result().word(),
                    event.reason().isEmpty() ? event.detail() : event.detail() + "; reason: " + event.reason());
        }
        return table.lines();
    }

    private static List<String> auditLines(JsonElement events) {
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
