package org.fulcrum.bench;

import static org.fulcrum.bench.result.Results.number;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.fulcrum.bench.ComparedFigure.Verdict;
import org.fulcrum.bench.result.Results;
import org.fulcrum.bench.result.RunConditions;

/** The result of {@code --against}, as a table for people and as JSON. */
record ComparisonResults(OtherBuild other, List<ComparedFigure> figures, RunConditions conditions) {
    private static final String ROW = "| %s | %s | %s | %s | %s | %s |%n";

    /** Returns the names of the figures in which this build is worse. */
    List<String> worse() {
        return figures.stream()
                .filter(figure -> figure.verdict() == Verdict.WORSE)
                .map(ComparedFigure::name)
                .toList();
    }

    /** Returns the figures as a Markdown table. */
    String table() {
        return ROW.formatted("measured", "this build", other.revision(), "ratio", "spread", "")
                + "|---|---:|---:|---:|---:|---|\n"
                + figures.stream().map(ComparisonResults::row).collect(Collectors.joining())
                + "\nAll values are medians of " + rounds() + " rounds. A ratio is this build divided by "
                + other.describe() + ". Noise may have moved it away from 1 by as much as the spread.\n"
                + conditions.describe() + "\n"
                + (worse().isEmpty() ? "No figure is worse." : "Worse: " + String.join("; ", worse()) + ".");
    }

    private int rounds() {
        return figures.getFirst().ratios().values().length;
    }

    private static String row(ComparedFigure figure) {
        return ROW.formatted(
                figure.name(),
                number(figure.own()) + " " + figure.unit(),
                number(figure.other()) + " " + figure.unit(),
                "%.2f".formatted(figure.ratios().median()),
                "%.0f %%".formatted(figure.spread() * 100),
                switch (figure.verdict()) {
                    case WORSE -> "WORSE";
                    case BETTER -> "better";
                    case SAME -> "";
                });
    }

    /** Returns the figures as JSON. */
    String json() {
        JsonArray rows = new JsonArray();
        figures.forEach(figure -> rows.add(json(figure)));
        JsonObject all = conditions.json();
        all.addProperty("againstCommit", other.commit());
        all.addProperty("rounds", rounds());
        all.add("figures", rows);
        return Results.GSON.toJson(all);
    }

    private static JsonObject json(ComparedFigure figure) {
        JsonObject row = new JsonObject();
        row.addProperty("name", figure.name());
        row.addProperty("unit", figure.unit());
        row.addProperty("value", figure.own());
        row.addProperty("otherValue", figure.other());
        row.addProperty("ratio", figure.ratios().median());
        row.add("ratiosByRound", Results.GSON.toJsonTree(figure.ratiosByRound()));
        row.addProperty("spread", figure.spread());
        row.addProperty("verdict", figure.verdict().name().toLowerCase(Locale.ROOT));
        return row;
    }
}
