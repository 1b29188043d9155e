package org.fulcrum.runtime.cli.table;

import static org.fulcrum.runtime.cli.text.Tables.doubleValue;
import static org.fulcrum.runtime.cli.text.Tables.longValue;
import static org.fulcrum.runtime.cli.text.Tables.text;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.unit.ByteSize;
import org.fulcrum.runtime.cli.text.Amount;

/** The table of managed processes. */
public final class ProcessTable {
    private static final int MAX_COMMAND_CHARS = 60;

    /** All columns. */
    public static final List<Column> COLUMNS = List.of(
            Column.of("PROCESS,id", ProcessTable::id).optional(),
            Column.of("HOME", "home"),
            Column.ofCount("PID", "pid"),
            Column.of("NODE", "node"),
            Column.of("RESIDENCY,state,stat", ProcessTable::state),
            Column.of("CLASS", "class")
                    .usually(p -> text(p, "class") + (p.get("automatic").getAsBoolean() ? "" : " !")),
            Column.of("USER", "user"),
            Column.ofNumber("CPU,pcpu", "cpuPercent", Amount::percent),
            Column.ofNumber("TIME,cputime", "cpuSeconds", seconds -> Amount.age((long) (1000 * seconds)))
                    .optional(),
            Column.ofNumber("AGE,etime", "aliveMillis", millis -> Amount.age((long) millis))
                    .optional(),
            Column.ofNumber("RESIDENT,memory,mem,rss", "residentBytes", bytes -> ByteSize.of((long) bytes)),
            Column.ofCount("THREADS", "threads"),
            Column.ofCount("MOVES", "moves"),
            Column.ofCount("FORWARDED", "forwardedCalls"),
            Column.of("LAST MOVE", p -> lastMove(p.get("lastMove"))),
            Column.of("NAME,comm", ProcessTable::programName).optional(),
            Column.of("COMMAND,cmd,args", "command")
                    .usually(p -> PlainText.shortened(text(p, "command"), MAX_COMMAND_CHARS)));

    private ProcessTable() {}

    /** Formats processes for a terminal of a width. Leaves out other columns rather than the command. */
    public static List<String> lines(List<JsonObject> processes, int width) {
        return Column.usualTable(COLUMNS, processes)
                .lines(
                        width,
                        List.of(
                                "LAST MOVE",
                                "FORWARDED",
                                "THREADS",
                                "MOVES",
                                "CLASS",
                                "RESIDENCY",
                                "RESIDENT",
                                "USER"));
    }

    /** Returns {@code HOME:PID}. */
    public static String id(JsonObject process) {
        return text(process, "home") + ":" + text(process, "pid");
    }

    /** Returns the residency, or {@code UNREACHABLE}. */
    public static String state(JsonObject process) {
        return process.has("unreachable") && process.get("unreachable").getAsBoolean()
                ? "UNREACHABLE"
                : text(process, "residency");
    }

    /** Returns the first word of the command of a process or job, without its directory. */
    public static String programName(JsonObject row) {
        String path = text(row, "command").split(" ", 2)[0];
        return path.substring(path.lastIndexOf('/') + 1);
    }

    private static String lastMove(JsonElement move) {
        if (move.isJsonNull()) {
            return "-";
        }
        JsonObject m = move.getAsJsonObject();
        return "%s in %s (%s frozen)"
                .formatted(
                        ByteSize.of(longValue(m, "bytes")),
                        Amount.millis(doubleValue(m, "totalMillis")),
                        Amount.millis(doubleValue(m, "frozenMillis")));
    }
}
