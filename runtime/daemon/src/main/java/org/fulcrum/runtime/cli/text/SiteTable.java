package org.fulcrum.runtime.cli.text;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.api.unit.ByteSize;

/** Formats the sites in a snapshot's JSON as a table for people. All methods are pure functions. */
public final class SiteTable {
    private SiteTable() {}

    public static List<String> lines(JsonArray sites) {
        Table table = new Table(
                "SITE",
                ">PRIORITY",
                "STATE",
                ">NODES",
                ">CPUS",
                ">DEMAND",
                ">MEMORY",
                ">FREE",
                ">GUESTS",
                ">AWAY",
                ">AGE");
        List<String> conflicts = new ArrayList<>();
        for (JsonElement element : sites) {
            JsonObject s = element.getAsJsonObject();
            boolean own = s.get("own").getAsBoolean();
            boolean reported = Tables.longValue(s, "ageMillis") >= 0;
            table.row(
                    Tables.text(s, "name") + (own ? " *" : ""),
                    s.get("priority").isJsonNull() ? "-" : Tables.text(s, "priority"),
                    s.get("attached").getAsBoolean() ? "attached" : "detached",
                    Tables.text(s, "nodes"),
                    reported ? Amount.decimal(Tables.doubleValue(s, "cpuCount")) : "-",
                    reported ? Amount.decimal(Tables.doubleValue(s, "demand")) : "-",
                    reported ? ByteSize.of(Tables.longValue(s, "memoryTotalBytes")) : "-",
                    reported ? ByteSize.of(Tables.longValue(s, "memoryAvailableBytes")) : "-",
                    own ? "-" : Tables.text(s, "guestsHere"),
                    own ? "-" : Tables.text(s, "oursThere"),
                    reported ? Amount.age(Tables.longValue(s, "ageMillis")) : "-");
            if (!s.get("conflict").isJsonNull()) {
                conflicts.add("local nodes give site " + Tables.text(s, "name") + " different priorities: "
                        + Tables.text(s, "conflict"));
            }
        }
        List<String> lines = new ArrayList<>(table.lines());
        lines.addAll(conflicts);
        return lines;
    }
}
