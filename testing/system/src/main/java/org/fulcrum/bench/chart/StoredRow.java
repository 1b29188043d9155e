package org.fulcrum.bench.chart;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A row of a result file.
 *
 * @param file name of the file, without its ending
 * @param baseline 0 if the row has none
 */
public record StoredRow(String file, String name, String unit, double value, double baseline) {
    /** Returns the directory of the result files. */
    public static Path directoryIn(Path checkout) {
        return checkout.resolve("testing/bench/results");
    }

    /** Reads all result files of a checkout. */
    public static List<StoredRow> allIn(Path checkout) throws IOException {
        List<StoredRow> rows = new ArrayList<>();
        try (Stream<Path> files = Files.list(directoryIn(checkout))) {
            for (Path file : files.filter(path -> path.toString().endsWith(".json"))
                    .sorted()
                    .toList()) {
                String name = String.valueOf(file.getFileName()).replace(".json", "");
                JsonParser.parseString(Files.readString(file))
                        .getAsJsonObject()
                        .getAsJsonArray("measurements")
                        .forEach(row -> rows.add(of(name, row.getAsJsonObject())));
            }
        }
        return rows;
    }

    private static StoredRow of(String file, JsonObject row) {
        return new StoredRow(
                file,
                row.get("name").getAsString(),
                row.get("unit").getAsString(),
                row.get("value").getAsDouble(),
                row.has("baseline") ? row.get("baseline").getAsDouble() : 0);
    }
}
