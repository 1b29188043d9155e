package org.fulcrum.bench.result;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats measurements as a table for people and as JSON. */
public final class Results {
    public static final Gson GSON = new GsonBuilder().setPrettyPrinting().create();

    private static final String ROW = "| %s | %s | %s | %s | %s | %s | %s | %s |%n";

    private Results() {}

    /** Returns the measurements as a Markdown table. */
    public static String table(List<Measurement> measurements, RunConditions conditions) {
        return ROW.formatted("measured", "median", "baseline", "ratio", "95 % interval", "samples", "wanted", "")
                + "|---|---:|---:|---:|---:|---:|---:|---|\n"
                + measurements.stream().map(Results::row).collect(Collectors.joining())
                + "\nAll values are medians. A ratio is the median of paired samples from one run, so it can differ"
                + " from the quotient of two medians. The confidence interval belongs to the ratio, or else to the"
                + " value, and needs six samples.\n"
                + conditions.describe() + "\n";
    }

    private static String row(Measurement m) {
        return ROW.formatted(
                m.name(),
                number(m.value()) + " " + m.unit(),
                m.hasBaseline() ? number(m.baseline()) + " " + m.unit() + ", " + m.baselineName() : "",
                m.hasBaseline() ? number(m.samples().median()) : "",
                m.samples()
                        .confidenceInterval()
                        .map(range -> number(range.low()) + " – " + number(range.high()))
                        .orElse(""),
                m.samples().values().length,
                m.wanted(),
                m.wanted().isEmpty() ? "" : m.isGoalMet() ? "met" : "NOT met");
    }

    /** Formats a number with three digits, or without decimals if it has more. */
    public static String number(double x) {
        return String.format(Locale.ROOT, Math.abs(x) < 100 ? "%.3g" : "%,.0f", x);
    }

    /** Writes the measurements to the files {@code NAME.md} and {@code NAME.json} in a directory. */
    public static void write(Path directory, String name, List<Measurement> measurements) throws IOException {
        RunConditions conditions = RunConditions.now();
        Files.createDirectories(directory);
        Files.writeString(directory.resolve(name + ".md"), table(measurements, conditions));
        Files.writeString(directory.resolve(name + ".json"), json(measurements, conditions) + "\n");
    }

    /** Returns true if a directory has the results of a name from the same commit, processors and kernel. */
    public static boolean areFrom(Path directory, String name, RunConditions conditions) throws IOException {
        Path file = directory.resolve(name + ".json");
        if (!Files.exists(file) || conditions.release().commit().equals("unknown")) {
            return false;
        }
        JsonObject stored = read(file);
        JsonObject wanted = conditions.json();
        return Stream.of("commit", "processorModel", "processors", "kernel")
                .allMatch(key -> wanted.get(key).equals(stored.get(key)));
    }

    /** Returns the names of the stored measurements that have missed their goals. */
    public static List<String> missedGoals(Path directory, String name) throws IOException {
        JsonObject stored = read(directory.resolve(name + ".json"));
        return stored.getAsJsonArray("measurements").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(row -> !row.get("met").getAsBoolean())
                .map(row -> row.get("name").getAsString())
                .toList();
    }

    private static JsonObject read(Path file) throws IOException {
        return GSON.fromJson(Files.readString(file), JsonObject.class);
    }

    /** Returns the measurements as JSON. */
    public static String json(List<Measurement> measurements, RunConditions conditions) {
        JsonArray rows = new JsonArray();
        measurements.forEach(m -> rows.add(json(m)));
        JsonObject all = conditions.json();
        all.add("measurements", rows);
        return GSON.toJson(all);
    }

    private static JsonObject json(Measurement m) {
        JsonObject row = new JsonObject();
        row.addProperty("name", m.name());
        row.addProperty("unit", m.unit());
        row.addProperty("value", m.value());
        if (m.hasBaseline()) {
            row.addProperty("against", m.baselineName());
            row.addProperty("baseline", m.baseline());
            row.addProperty("ratio", m.samples().median());
        }
        row.addProperty("lowQuartile", m.samples().lowerQuartile());
        row.addProperty("highQuartile", m.samples().upperQuartile());
        row.addProperty("samples", m.samples().values().length);
        m.samples().confidenceInterval().ifPresent(range -> row.add("interval", GSON.toJsonTree(range)));
        row.addProperty("wanted", m.wanted());
        row.addProperty("met", m.isGoalMet());
        return row;
    }
}
