package org.fulcrum.runtime.node.cli.text;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.node.socket.ClusterReleases;

/** Formats the nodes, processes and moves in a snapshot's JSON as tables for people. All methods are pure functions. */
public final class Tables {
    private Tables() {}

    public static List<String> nodes(JsonArray nodes) {
        Table table = new Table(
                "NODE",
                "ROLE",
                "STATE",
                ">CPUS",
                ">SPEED",
                "LEVEL",
                ">LOAD",
                ">MEMORY",
                ">FREE",
                ">CPU-PSI",
                ">MEM-PSI",
                ">IO-PSI",
                ">GUESTS",
                ">AGE");
        for (JsonElement element : nodes) {
            JsonObject n = element.getAsJsonObject();
            boolean observer = text(n, "role").equals("observer");
            table.row(
                    text(n, "name") + (n.get("self").getAsBoolean() ? " *" : ""),
                    text(n, "role"),
                    observer ? "-" : state(n),
                    observer ? "-" : Amount.decimal(doubleValue(n, "cpuCount")),
                    n.get("speed").isJsonNull() ? "-" : Amount.decimal(doubleValue(n, "speed")),
                    observer ? "-" : text(n.getAsJsonObject("cpu"), "level"),
                    observer ? "-" : Amount.decimal(doubleValue(n, "load")),
                    observer ? "-" : Amount.bytes(longValue(n, "memoryTotalBytes")),
                    observer ? "-" : Amount.bytes(longValue(n, "memoryAvailableBytes")),
                    Amount.pressure(n.get("cpuPressurePercent")),
                    Amount.pressure(n.get("memoryPressurePercent")),
                    Amount.pressure(n.get("ioPressurePercent")),
                    observer ? "-" : text(n, "guests"),
                    Amount.age(longValue(n, "ageMillis")));
        }
        List<String> lines = new ArrayList<>(table.lines());
        nodes.forEach(n -> availability(n.getAsJsonObject()).ifPresent(lines::add));
        nodes.forEach(n -> lacks(n.getAsJsonObject()).ifPresent(lines::add));
        new ClusterReleases(nodes).describeMix().ifPresent(lines::add);
        return lines;
    }

    private static String state(JsonObject node) {
        return node.has("presence") && !text(node, "presence").equals("present")
                ? text(node, "presence")
                : text(node.getAsJsonObject("standing"), "state").toLowerCase(Locale.ROOT);
    }

    /** Returns a line for each node that does not respond or is dead, also if the tables no longer show the node. */
    public static List<String> outages(JsonObject snapshot) {
        return Stream.of("notResponding", "losses")
                .filter(snapshot::has)
                .flatMap(key -> snapshot.getAsJsonArray(key).asList().stream())
                .map(JsonElement::getAsJsonObject)
                .filter(loss -> !loss.get("back").getAsBoolean())
                .map(Tables::outage)
                .distinct()
                .toList();
    }

    private static String outage(JsonObject loss) {
        boolean died = !loss.has("died") || loss.get("died").getAsBoolean();
        int unreachable =
                loss.has("unreachable") ? loss.getAsJsonArray("unreachable").size() : 0;
        return "%s is %s; last news %s; programs: %d unreachable (they may still run), %d lost"
                .formatted(
                        text(loss, "node"),
                        died ? "dead" : "not responding",
                        Instant.parse(text(loss, "since")).truncatedTo(ChronoUnit.SECONDS),
                        unreachable,
                        loss.getAsJsonArray("programs").size());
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
        if (!text(node, "role").equals("observer")) {
            node.getAsJsonObject("cpu")
                    .getAsJsonArray("lacks")
                    .forEach(word -> words.add(PlainText.of(word.getAsString())));
        }
        return words.isEmpty()
                ? Optional.empty()
                : Optional.of(text(node, "name") + " lacks " + String.join(" ", words)
                        + ": new programs do not use them, except with `fulcrum run --native`");
    }

    public static List<String> processes(JsonArray processes) {
        return processes(processes, Integer.MAX_VALUE);
    }

    /** Formats processes for a terminal of a width. Leaves out other columns rather than the command. */
    public static List<String> processes(JsonArray processes, int width) {
        Table table = new Table(
                "HOME",
                ">PID",
                "NODE",
                "RESIDENCY",
                "CLASS",
                "USER",
                ">CPU",
                ">RESIDENT",
                ">THREADS",
                ">MOVES",
                ">FORWARDED",
                "LAST MOVE",
                "COMMAND");
        for (JsonElement element : processes) {
            JsonObject p = element.getAsJsonObject();
            table.row(
                    text(p, "home"),
                    text(p, "pid"),
                    text(p, "node"),
                    p.has("unreachable") && p.get("unreachable").getAsBoolean() ? "UNREACHABLE" : text(p, "residency"),
                    terms(p),
                    text(p, "user"),
                    Amount.percent(doubleValue(p, "cpuPercent")),
                    Amount.bytes(longValue(p, "residentBytes")),
                    text(p, "threads"),
                    text(p, "moves"),
                    text(p, "forwardedCalls"),
                    lastMove(p.get("lastMove")),
                    PlainText.shortened(text(p, "command"), 60));
        }
        return table.lines(
                width, List.of("LAST MOVE", "FORWARDED", "THREADS", "MOVES", "CLASS", "RESIDENCY", "RESIDENT", "USER"));
    }

    public static List<String> lanes(JsonArray lanes) {
        Table table = new Table("FROM", "TO", "LANE");
        for (JsonElement element : lanes) {
            JsonObject l = element.getAsJsonObject();
            table.row(
                    text(l, "fromHome") + ":" + text(l, "fromPid"),
                    text(l, "toHome") + ":" + text(l, "toPid"),
                    text(l, "lane"));
        }
        return table.lines();
    }

    /** Returns the class of a process, with a {@code !} if nodes may not move the process automatically. */
    private static String terms(JsonObject process) {
        return text(process, "class") + (process.get("automatic").getAsBoolean() ? "" : " !");
    }

    /** Formats the preview of a drain: which programs would leave a node, and which would stay. */
    public static List<String> plan(JsonObject plan) {
        Table table = new Table("PROCESS", "TO", ">MEMORY", "COMMAND");
        for (JsonElement element : plan.getAsJsonArray("departures")) {
            JsonObject d = element.getAsJsonObject();
            table.row(
                    text(d, "process"),
                    text(d, "to"),
                    Amount.bytes(longValue(d, "bytes")),
                    PlainText.shortened(text(d, "command"), 60));
        }
        List<String> lines = new ArrayList<>(table.lines());
        for (JsonElement element : plan.getAsJsonArray("staying")) {
            JsonObject s = element.getAsJsonObject();
            lines.add(text(s, "process") + " cannot leave: " + text(s, "reason"));
        }
        lines.add("programs that would leave %s: %d, at most %s, in about %s; already away: %d, their deputies stay"
                .formatted(
                        text(plan, "node"),
                        plan.getAsJsonArray("departures").size(),
                        Amount.bytes(longValue(plan, "bytes")),
                        Amount.millis(1000 * doubleValue(plan, "seconds")),
                        longValue(plan, "deputies")));
        return lines;
    }

    /** Formats the moves that nodes recommend, with their reasons, and the moves that nodes ordered automatically. */
    public static List<String> decisions(JsonArray recommendations, JsonArray moved) {
        List<String> lines = new ArrayList<>();
        for (JsonElement element : recommendations) {
            JsonObject r = element.getAsJsonObject();
            lines.add("recommended: %s from %s to %s (%s): it %s"
                    .formatted(
                            text(r, "process"),
                            text(r, "from"),
                            text(r, "to"),
                            Amount.bytes(longValue(r, "bytes")),
                            text(r, "cause")));
            r.getAsJsonArray("reasons").forEach(reason -> lines.add("    " + PlainText.of(reason.getAsString())));
        }
        for (JsonElement element : moved) {
            JsonObject a = element.getAsJsonObject();
            JsonElement result = a.get("result");
            lines.add("%s ago: %s from %s to %s: it %s"
                    .formatted(
                            Amount.age(longValue(a, "ageMillis")),
                            text(a, "process"),
                            text(a, "from"),
                            text(a, "to"),
                            text(a, "why")));
            lines.add("    " + (result.isJsonNull() ? "in progress" : text(result.getAsJsonObject(), "text")));
        }
        return lines;
    }

    /** Returns a line for each node whose list of processes is incomplete. */
    public static List<String> omittedProcesses(JsonArray nodes) {
        return nodes.asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(node -> longValue(node, "leftOut") > 0)
                .map(node -> "%s has %d more processes that are not shown, because it has not sent its complete list"
                        .formatted(text(node, "name"), longValue(node, "leftOut")))
                .toList();
    }

    public static List<String> moves(JsonArray activities) {
        Table table = new Table("PROCESS", "FROM", "TO", "PHASE", ">DONE", ">OF", ">AGE", ">LEFT", "RESULT");
        for (JsonElement element : activities) {
            JsonObject a = element.getAsJsonObject();
            JsonElement result = a.get("result");
            table.row(
                    text(a, "process"),
                    text(a, "from"),
                    text(a, "to"),
                    step(a),
                    Amount.bytes(longValue(a, "bytesDone")),
                    Amount.bytes(longValue(a, "bytesTotal")),
                    Amount.age(longValue(a, "ageMillis")),
                    remaining(a).orElse(""),
                    result.isJsonNull() ? "" : text(result.getAsJsonObject(), "text"));
        }
        return table.lines();
    }

    /** Returns the phase of a move, or its round while the program runs. */
    public static String step(JsonObject activity) {
        if (remaining(activity).isEmpty()) {
            return text(activity, "phase");
        }
        long runPercent = longValue(activity, "runPercent");
        return "ROUND " + longValue(activity, "round") + (runPercent < 100 ? " (slowed to " + runPercent + " %)" : "");
    }

    /** Returns the expected time until the end of a move that copies memory in rounds. */
    public static Optional<String> remaining(JsonObject activity) {
        return text(activity, "phase").equals("STREAM") && activity.has("round") && longValue(activity, "round") > 0
                ? Optional.of(Amount.age(longValue(activity, "remainingMillis")))
                : Optional.empty();
    }

    private static String lastMove(JsonElement move) {
        if (move.isJsonNull()) {
            return "-";
        }
        JsonObject m = move.getAsJsonObject();
        return "%s in %s (%s frozen)"
                .formatted(
                        Amount.bytes(longValue(m, "bytes")),
                        Amount.millis(doubleValue(m, "totalMillis")),
                        Amount.millis(doubleValue(m, "frozenMillis")));
    }

    public static String text(JsonObject object, String name) {
        return PlainText.of(object.get(name).getAsString());
    }

    public static long longValue(JsonObject object, String name) {
        return object.get(name).getAsLong();
    }

    public static double doubleValue(JsonObject object, String name) {
        return object.get(name).getAsDouble();
    }

    /** Returns the texts of an array, separated by commas, or "none". */
    public static String words(JsonElement array) {
        List<String> words = array.getAsJsonArray().asList().stream()
                .map(JsonElement::getAsString)
                .toList();
        return words.isEmpty() ? "none" : String.join(", ", words);
    }
}
