package org.fulcrum.runtime.cli.cluster;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.export.EventExport;
import org.fulcrum.runtime.cli.select.FilterWords;
import org.fulcrum.runtime.cli.text.Table;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.security.Action;

/** Formats the lines of the audit log. Does no I/O. */
final class AuditTable {
    private static final List<String> KEYS = List.of(
            "time",
            "caller",
            "role",
            "origin",
            "identity",
            "action",
            "node",
            "process",
            "owner",
            "detail",
            "result",
            "code",
            "message");

    /** The actions for those kinds of events that stand for several actions, or for another word. */
    private static final Map<String, List<Action>> ACTIONS_BY_KIND = Map.of(
            "move", List.of(Action.MIGRATE, Action.CANCEL),
            "drain", List.of(Action.DRAIN, Action.CORDON, Action.UNDRAIN),
            "node", List.of(Action.RELOAD, Action.DISMISS, Action.FENCE));

    private AuditTable() {}

    /** Returns the actions that the words of {@code --kind} select. */
    static List<String> actionsOf(List<String> kinds) {
        List<String> known = Stream.concat(
                        Stream.of(Action.values()).map(Action::word), ACTIONS_BY_KIND.keySet().stream())
                .distinct()
                .sorted()
                .toList();
        return known.stream()
                .filter(FilterWords.anyOf(kinds, known, "kind").and(_ -> !kinds.isEmpty()))
                .flatMap(kind -> Optional.ofNullable(ACTIONS_BY_KIND.get(kind))
                        .map(actions -> actions.stream().map(Action::word))
                        .orElseGet(() -> Stream.of(kind)))
                .toList();
    }

    static String csv(List<JsonObject> events) {
        StringBuilder text = new StringBuilder(EventExport.csvLine(KEYS.stream()));
        events.forEach(event -> text.append(
                EventExport.csvLine(KEYS.stream().map(key -> event.has(key) ? Tables.text(event, key) : ""))));
        return text.toString();
    }

    static List<String> lines(List<JsonObject> events) {
        Table table = new Table("TIME", "CALLER", "ROLE", "ACTION", "OBJECT", "OWNER", "RESULT", "DETAIL");
        for (JsonObject event : events) {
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
