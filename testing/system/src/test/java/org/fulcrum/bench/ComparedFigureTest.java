package org.fulcrum.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.util.List;
import org.fulcrum.bench.ComparedFigure.Verdict;
import org.fulcrum.bench.result.RunConditions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComparedFigureTest {
    /** Creates a figure whose value in the other build is always 100. */
    private static ComparedFigure figure(String unit, String values) {
        ComparedFigure figure = new ComparedFigure("forwarded read", unit);
        for (String value : values.split(" ", -1)) {
            figure.add(Double.parseDouble(value), 100);
        }
        return figure;
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "within the tolerance, µs, 114 114 114 114 114, SAME, false",
        "beyond the tolerance, µs, 116 116 116 116 116, WORSE, false",
        "within the spread, µs, 80 100 120 140 160, SAME, true",
        "beyond a wide spread, µs, 160 200 240 280 320, WORSE, false",
        "one disturbed round, µs, 100 100 100 100 900, SAME, false",
        "one disturbed round in a slower build, µs, 130 130 130 130 900, WORSE, false",
        "one good round of five, µs, 99 130 130 130 130, SAME, true",
        "one good round of nine, µs, 99 130 130 130 130 130 130 130 130, WORSE, true",
        "less time, ms, 80 80 80 80 80, BETTER, false",
        "more memory, MB, 120 120 120 120 120, WORSE, false",
        "less speed, MB/s, 80 80 80 80 80, WORSE, false",
        "more speed, MB/s, 120 120 120 120 120, BETTER, false"
    })
    void differenceCountsBeyondToleranceAndSpread(
            String name, String unit, String values, Verdict verdict, boolean inDoubt) {
        assertEquals(verdict, figure(unit, values).verdict(), name);
        assertEquals(inDoubt, figure(unit, values).isInDoubt(), name);
    }

    @Test
    void slowPeriodOfTheMachineDoesNotChangeTheRatio() {
        ComparedFigure figure = new ComparedFigure("pause", "ms");
        figure.add(30, 20);
        figure.add(300, 200);
        figure.add(90, 60);
        assertEquals(1.5, figure.ratios().median());
        assertEquals(0, figure.spread());
    }

    @Test
    void costOfZeroInBothBuildsIsTheSame() {
        ComparedFigure figure = new ComparedFigure("sent", "kB");
        figure.add(0, 0);
        assertEquals(Verdict.SAME, figure.verdict());
    }

    @Test
    void countsAreNotCompared() {
        assertFalse(ComparedFigure.isComparable("times"));
        assertTrue(ComparedFigure.isComparable("frames/s"));
    }

    @Test
    void resultsShowRatioSpreadAndVerdict() throws IOException {
        ComparisonResults results = new ComparisonResults(
                new OtherBuild("0.1", "0123456789abcdef"),
                List.of(figure("µs", "190 200 210 220 230")),
                RunConditions.now());
        assertEquals(List.of("forwarded read"), results.worse());
        assertTrue(
                results.table().contains("| forwarded read | 210 µs | 100 µs | 2.10 | 11 % | WORSE |"),
                results.table());
        JsonObject json = JsonParser.parseString(results.json()).getAsJsonObject();
        assertEquals(5, json.get("rounds").getAsInt());
        JsonObject row = json.getAsJsonArray("figures").get(0).getAsJsonObject();
        assertEquals("worse", row.get("verdict").getAsString());
        assertEquals(5, row.getAsJsonArray("ratiosByRound").size());
    }
}
