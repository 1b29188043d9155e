package org.fulcrum.runtime.cli.text;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.unit.ByteSize;

/** Formats the moves, plans and outages in a snapshot's JSON as tables for people. All methods are pure functions. */
public final class Tables {
    private Tables() {}

    /** Returns a line for each node that does not respond or is dead, also if the tables no longer show the node. */
    public static List<String> outages(JsonObject snapshot) {
        return Stream.of("notResponding", "losses")
                .filter(snapshot::has)
                .flatMap(key -> objects(snapshot, key).stream())
                .filter(loss -> !loss.get("back").getAsBoolean())
                .map(Tables::outage)
                .distinct()
                .toList();
    }

    /** Returns the {@link #outages}, and then a line for each node that is off for maintenance. */
    public static List<String> absences(JsonObject snapshot) {
        return Stream.concat(
                        outages(snapshot).stream(),
                        snapshot.has("off") ? objects(snapshot, "off").stream().map(Tables::absence) : Stream.empty())
                .toList();
    }

    private static String absence(JsonObject off) {
        return text(off, "node") + " is off for maintenance since "
                + Instant.parse(text(off, "since")).truncatedTo(ChronoUnit.SECONDS)
                + (text(off, "by").isEmpty() ? "" : " by " + text(off, "by"))
                + (text(off, "reason").isEmpty() ? "" : ": " + text(off, "reason"));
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

    /** Formats the preview of a drain: which programs would leave a node, and which would stay. */
    public static List<String> plan(JsonObject plan) {
        Table table = new Table("PROCESS", "TO", ">MEMORY", "COMMAND");
        for (JsonElement element : plan.getAsJsonArray("departures")) {
            JsonObject d = element.getAsJsonObject();
            table.row(
                    text(d, "process"),
                    text(d, "to"),
                    ByteSize.of(longValue(d, "bytes")),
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
                        ByteSize.of(longValue(plan, "bytes")),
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
                            ByteSize.of(longValue(r, "bytes")),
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
                    ByteSize.of(longValue(a, "bytesDone")),
                    ByteSize.of(longValue(a, "bytesTotal")),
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

    /** Returns objects as an array. */
    public static JsonArray array(List<JsonObject> objects) {
        JsonArray array = new JsonArray();
        objects.forEach(array::add);
        return array;
    }

    /** Returns the objects of an array in a field. */
    public static List<JsonObject> objects(JsonObject json, String name) {
        return json.getAsJsonArray(name).asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
    }
}
