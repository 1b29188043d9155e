package org.fulcrum.runtime.api.export;

import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.job.JobName;

/** Writes events as CSV and JSON. The console and {@code fulcrum events} both use this class. */
public final class EventExport {

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSxxx", Locale.ROOT);

    /** Some spreadsheets skip spaces before a formula. Tabs and line breaks are already escaped. */
    private static final Pattern FORMULA = Pattern.compile("\\p{Z}*[=+\\-@]");

    /** Some spreadsheets also split lines at semicolons. */
    private static final Pattern NEEDS_QUOTES = Pattern.compile("[\",;]");

    private record Column(String name, Function<ClusterEvent, Object> value) {}

    private static final List<Column> COLUMNS = List.of(
            new Column("time", event -> TIME.format(event.time())),
            new Column("kind", event -> event.kind().word()),
            new Column("node", ClusterEvent::node),
            new Column("to", ClusterEvent::to),
            new Column(
                    "process",
                    event -> event.process().map(ProcessKey::toString).orElse("")),
            new Column("command", ClusterEvent::command),
            new Column("user", ClusterEvent::user),
            new Column("askedBy", ClusterEvent::askedBy),
            new Column("automatic", ClusterEvent::automatic),
            new Column("reason", ClusterEvent::reason),
            new Column("result", event -> event.result().word()),
            new Column("detail", ClusterEvent::detailWithWarnings),
            new Column("job", event -> event.jobName().map(JobName::id).orElse(event.job())),
            new Column("jobName", event -> event.jobName().map(JobName::name).orElse("")));

    private EventExport() {}

    /**
     * Returns a header and one line per event, as in RFC 4180. A cell that a spreadsheet would take for a formula gets
     * an apostrophe in front.
     */
    public static String csv(List<ClusterEvent> events) {
        StringBuilder text = new StringBuilder(csvLine(COLUMNS.stream().map(Column::name)));
        events.forEach(event -> text.append(
                csvLine(COLUMNS.stream().map(column -> column.value().apply(event)))));
        return text.toString();
    }

    /** Returns an array with one object per event. The keys are the names of the columns in {@link #csv}. */
    public static String json(List<ClusterEvent> events) {
        return events.isEmpty()
                ? "[]\n"
                : events.stream().map(EventExport::jsonObject).collect(Collectors.joining(",\n", "[\n", "\n]\n"));
    }

    /** Returns a line of CSV in which no value is a formula. */
    public static String csvLine(Stream<?> values) {
        return values.map(EventExport::cell).collect(Collectors.joining(",", "", "\r\n"));
    }

    private static String cell(Object value) {
        String plain = PlainText.of(value.toString());
        String text = FORMULA.matcher(plain).lookingAt() ? "'" + plain : plain;
        return NEEDS_QUOTES.matcher(text).find() ? '"' + text.replace("\"", "\"\"") + '"' : text;
    }

    private static String jsonObject(ClusterEvent event) {
        return COLUMNS.stream()
                .map(column ->
                        '"' + column.name() + "\":" + jsonValue(column.value().apply(event)))
                .collect(Collectors.joining(",", "  {", "}"));
    }

    private static String jsonValue(Object value) {
        return value instanceof String text
                ? '"' + PlainText.ofJson(PlainText.of(text.replace("\\", "\\\\").replace("\"", "\\\""))) + '"'
                : value.toString();
    }
}
