package org.fulcrum.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.fulcrum.bench.chart.HeadlineCharts;
import org.fulcrum.bench.chart.StoredRow;
import org.fulcrum.lab.Checkout;
import org.junit.jupiter.api.Test;

/** Checks that docs/figures.md agrees with the result files. */
class FiguresTest {
    private static final Path REPOSITORY = Checkout.own();
    private static final Pattern LINK =
            Pattern.compile("\\[([^]]+)]\\(\\.\\./packaging/bench/results/([a-z-]+)\\.md\\)");

    private final String page = Files.readString(REPOSITORY.resolve("docs/figures.md"));

    FiguresTest() throws IOException {}

    @Test
    void chartsShowTheStoredResults() throws IOException {
        for (Map.Entry<Path, String> chart : HeadlineCharts.of(REPOSITORY).entrySet()) {
            assertEquals(
                    chart.getValue(),
                    Files.readString(chart.getKey()),
                    "each run of ./fulcrum bench draws the charts again");
            assertTrue(page.contains("(figures/" + chart.getKey().getFileName() + ")"), chart.getKey()::toString);
        }
    }

    @Test
    void tableListsExactlyTheMissedGoals() throws IOException {
        List<String> missed = StoredRow.allIn(REPOSITORY).stream()
                .filter(row -> !row.isMet())
                .map(row -> row.file() + ": " + row.name())
                .sorted()
                .toList();
        List<String> listed = LINK.matcher(page.split("## Missed goals", -1)[1])
                .results()
                .map(link -> link.group(2) + ": " + link.group(1))
                .sorted()
                .toList();

        assertEquals(String.join("\n", missed), String.join("\n", listed));
    }
}
