package org.fulcrum.runtime.cli.table;

import static org.fulcrum.runtime.cli.text.Tables.text;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.unit.ByteSize;
import org.fulcrum.runtime.cli.text.Amount;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.member.socket.ClusterReleases;

/** The table of nodes, and the lines below it. */
public final class NodeTable {
    /** All columns. */
    public static final List<Column> COLUMNS = List.of(
            Column.of("NODE,name", "name")
                    .usually(node -> text(node, "name") + (node.get("self").getAsBoolean() ? " *" : "")),
            Column.of("ROLE", "role"),
            ofWorker(Column.of("STATE,status", NodeTable::state)),
            ofWorker(Column.ofNumber("CPUS,cores", "cpuCount", Amount::decimal)),
            Column.ofNumber("SPEED", "speed", Amount::decimal),
            ofWorker(Column.of("LEVEL", node -> text(node.getAsJsonObject("cpu"), "level"))),
            ofWorker(Column.ofNumber("LOAD,cpu", "load", Amount::decimal)),
            ofWorker(Column.ofNumber("MEMORY,mem", "memoryTotalBytes", bytes -> ByteSize.of((long) bytes))),
            ofWorker(Column.ofNumber("FREE", "memoryAvailableBytes", bytes -> ByteSize.of((long) bytes))),
            Column.ofNumber("CPU-PSI", "cpuPressurePercent", Amount::pressure),
            Column.ofNumber("MEM-PSI", "memoryPressurePercent", Amount::pressure),
            Column.ofNumber("IO-PSI", "ioPressurePercent", Amount::pressure),
            ofWorker(Column.ofCount("GUESTS", "guests")),
            Column.ofNumber("AGE", "ageMillis", millis -> Amount.age((long) millis)),
            Column.of("SITE", "site").optional(),
            Column.of("ADDRESS", "address").optional(),
            Column.of("RELEASE,version", "release").optional(),
            Column.of("REASON", node -> text(node.getAsJsonObject("standing"), "reason"))
                    .optional());

    private NodeTable() {}

    private static Column ofWorker(Column column) {
        return column.emptyIf(NodeTable::isObserver);
    }

    public static boolean isObserver(JsonObject node) {
        return text(node, "role").equals("observer");
    }

    /** Returns the usual table with its notes. */
    public static List<String> lines(List<JsonObject> nodes) {
        return Stream.concat(Column.usualTable(COLUMNS, nodes).lines().stream(), notes(nodes).stream())
                .toList();
    }

    /** Returns lines about closed nodes, missing processor features and mixed releases. */
    public static List<String> notes(List<JsonObject> nodes) {
        List<String> lines = new ArrayList<>();
        nodes.forEach(node -> availability(node).ifPresent(lines::add));
        nodes.forEach(node -> lacks(node).ifPresent(lines::add));
        new ClusterReleases(Tables.array(nodes)).describeMix().ifPresent(lines::add);
        return lines;
    }

    /** Returns the state of a node, such as {@code open} or {@code not responding}. */
    public static String state(JsonObject node) {
        return node.has("presence") && !text(node, "presence").equals("present")
                ? text(node, "presence")
                : text(node.getAsJsonObject("standing"), "state").toLowerCase(Locale.ROOT);
    }

    /** Returns a line that states why a node accepts no processes; empty for a node that accepts them. */
    private static Optional<String> availability(JsonObject node) {
        JsonObject standing = node.getAsJsonObject("standing");
        if (text(standing, "state").equals("OPEN")) {
            return Optional.empty();
        }
        String left = text(standing, "state").equals("DRAINING") ? "; " + text(standing, "left") + " left" : "";
        return Optional.of(text(node, "name") + " is " + text(standing, "text") + left);
    }

    /** Returns a line with the processor features that a node lacks but another node has. */
    private static Optional<String> lacks(JsonObject node) {
        List<String> words = new ArrayList<>();
        if (!isObserver(node)) {
            node.getAsJsonObject("cpu")
                    .getAsJsonArray("lacks")
                    .forEach(word -> words.add(PlainText.of(word.getAsString())));
        }
        return words.isEmpty()
                ? Optional.empty()
                : Optional.of(text(node, "name") + " lacks " + String.join(" ", words)
                        + ": new programs do not use them, except with `fulcrum run --native`");
    }
}
