package org.fulcrum.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.fulcrum.bench.chart.HeadlineCharts;
import org.fulcrum.bench.chart.StoredRow;
import org.fulcrum.lab.Checkout;
import org.junit.jupiter.api.Test;

/** Checks that docs/benchmarks.md agrees with the result files. */
class FiguresTest {
    private static final Path REPOSITORY = Checkout.own();
    private static final Pattern LINK =
            Pattern.compile("\\[([0-9][^]]*)]\\(\\.\\./testing/bench/results/([a-z-]+)\\.md\\)");

    private final String page = Files.readString(REPOSITORY.resolve("docs/benchmarks.md"));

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
    void linkedNumbersAreInTheirResultFiles() throws IOException {
        List<MatchResult> links = LINK.matcher(page).results().toList();
        assertFalse(links.isEmpty());
        for (MatchResult link : links) {
            String results = Files.readString(StoredRow.directoryIn(REPOSITORY).resolve(link.group(2) + ".md"));
            assertTrue(results.contains("| " + link.group(1) + " |"), link.group());
        }
    }
}
