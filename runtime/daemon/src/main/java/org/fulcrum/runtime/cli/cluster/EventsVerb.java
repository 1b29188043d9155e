package org.fulcrum.runtime.cli.cluster;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.EventList;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.compat.ReasonMarks;
import org.fulcrum.runtime.api.export.EventExport;
import org.fulcrum.runtime.api.job.JobName;
import org.fulcrum.runtime.cli.select.FilterWords;
import org.fulcrum.runtime.cli.select.NodeNames;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Table;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.TimeConverter;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.cluster.json.ApiJson;
import org.fulcrum.runtime.member.access.AuditLog;
import org.fulcrum.runtime.member.socket.LocalClient;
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
            "  fulcrum events --audit --user ann --since today --csv",
            "  fulcrum events --audit --last 1000 --json | jq '.[] | select(.result == \"denied\")'"
        })
public final class EventsVerb extends Verb {

    private static final String REBOOT = "reboot";
    private static final int DEFAULT_AUDIT_LINES = 50;

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ssxxx", Locale.ROOT);

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description =
                    "Only events since an age (90s, 1h30m), a day (today, 2026-03-01) or a time (12:00, 2026-03-01 12:00).")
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
            description =
                    "Only these kinds: move, death, loss, node, drain, policy, site, reboot. With --audit, also actions such as cordon.")
    private List<String> kinds = new ArrayList<>();

    @Option(
            names = "--node",
            paramLabel = "NODES",
            description = "Only events about these nodes or their programs, as in n1,n3 or n[1-8].")
    private List<String> nodeLists = new ArrayList<>();

    @Option(
            names = {"-u", "--user"},
            paramLabel = "NAME",
            split = ",",
            description = "Only events that these users have ordered, or that concern their programs.")
    private List<String> users = new ArrayList<>();

    @Option(
            names = {"-n", "--last"},
            paramLabel = "N",
            description = "Only the last N events; with --audit at most 1000, and 50 by default without a filter.")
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
        if (!since.isBefore(until)) {
            return fail(ExitStatus.USAGE, "--since must be earlier than --until");
        }
        return audit ? showAuditLog(node) : showEvents(node);
    }

    private int showAuditLog(LocalClient node) throws IOException {
        boolean hasFilter = !since.equals(Instant.EPOCH)
                || !until.equals(Instant.MAX)
                || !nodeLists.isEmpty()
                || !kinds.isEmpty()
                || !users.isEmpty();
        NodeNames known = NodeNames.of(node);
        List<String> nodes = known.resolveAll(nodeLists).names();
        JsonObject request = request("events");
        request.addProperty(
                "last", Objects.requireNonNullElse(last, hasFilter ? AuditLog.MAX_EVENTS : DEFAULT_AUDIT_LINES));
        request.addProperty("since", since.toString());
        request.addProperty("until", until.toString());
        request.add("users", ApiJson.write(users));
        request.add(
                "nodes",
                ApiJson.write(nodes.stream()
                        .map(name -> name.toLowerCase(Locale.ROOT))
                        .toList()));
        request.add("actions", ApiJson.write(AuditTable.actionsOf(kinds)));
        JsonObject answer = require(node, request);
        List<JsonObject> events = Tables.objects(answer, "events");
        if (json()) {
            print(answer.get("events"));
        } else if (csv) {
            out().print(AuditTable.csv(events));
        } else {
            AuditTable.lines(events).forEach(out()::println);
        }
        out().flush();
        printWarnings(answer);
        known.describeUnknown(nodes).ifPresent(this::warn);
        if (hasFilter && !answer.has("hasMore")) {
            return fail(
                    ExitStatus.REFUSED,
                    "the node has ignored the filters, because its daemon is older than this command");
        }
        if (last == null && (hasFilter || csv) && new JsonPrimitive(true).equals(answer.get("hasMore"))) {
            warn("only the last " + events.size() + " lines are shown; --until shows older ones");
        }
        return ExitStatus.DONE;
    }

    private int showEvents(LocalClient node) throws IOException {
        Predicate<String> isWantedKind = FilterWords.anyOf(
                kinds,
                Stream.concat(Stream.of(ClusterEvent.Kind.values()).map(ClusterEvent.Kind::word), Stream.of(REBOOT))
                        .toList(),
                "kind");
        JsonObject request = request("console");
        request.addProperty("call", "events");
        request.addProperty("since", since.toString());
        JsonObject answer = node.ask(request, Verb::ignoreProgress);
        if (!isOk(answer)) {
            return printRefusal(answer);
        }
        EventList list = ApiJson.read(answer.get("value"), EventList.class);
        NodeNames known = nodeLists.isEmpty() ? new NodeNames() : NodeNames.of(node);
        // A node that has left the cluster is known by its events.
        list.events().stream()
                .flatMap(EventsVerb::nodesOf)
                .filter(name -> !name.isEmpty())
                .forEach(name -> known.add(name, ""));
        List<String> nodes = known.resolveAll(nodeLists).names();
        Set<String> wantedNodes = Set.copyOf(nodes);
        List<ClusterEvent> matching = list.events().stream()
                .filter(event -> (isWantedKind.test(event.kind().word())
                                || isWantedKind.test(REBOOT) && ReasonMarks.isOfReboot(event.reason()))
                        && event.time().toInstant().isBefore(until))
                .filter(event -> nodes.isEmpty() || nodesOf(event).anyMatch(wantedNodes::contains))
                .filter(event -> users.isEmpty() || usersOf(event).anyMatch(users::contains))
                .toList();
        List<ClusterEvent> events =
                matching.subList(last == null ? 0 : Math.max(0, matching.size() - last), matching.size());
        if (csv || json()) {
            out().print(csv ? EventExport.csv(events) : EventExport.json(events));
        } else {
            eventLines(events).forEach(out()::println);
        }
        out().flush();
        known.describeUnknown(nodes).ifPresent(this::warn);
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

    private static Stream<String> nodesOf(ClusterEvent event) {
        return Stream.concat(Stream.of(event.node(), event.to()), event.process().map(ProcessKey::home).stream());
    }

    /** The caller of an order is stored as {@code NAME@NODE}. */
    private static Stream<String> usersOf(ClusterEvent event) {
        return Stream.of(event.user(), event.askedBy().replaceFirst("@[^@]*$", ""))
                .filter(name -> !name.isEmpty());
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
                    PlainText.shortened(
                            event.jobName()
                                    .map(JobName::name)
                                    .filter(name ->
                                            !name.isEmpty() && !event.job().isEmpty())
                                    .orElse(event.command()),
                            30),
                    event.askedBy(),
                    event.result().word(),
                    event.detailWithWarnings() + (event.reason().isEmpty() ? "" : "; reason: " + event.reason()));
        }
        return table.lines();
    }
}
