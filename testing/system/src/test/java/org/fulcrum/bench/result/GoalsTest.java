package org.fulcrum.bench.result;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.fulcrum.bench.chart.StoredRow;
import org.fulcrum.lab.Checkout;
import org.junit.jupiter.api.Test;

class GoalsTest {
    @Test
    void atMostTwentyStoredResultsHaveOneGoalEach() throws IOException {
        List<String> stored = StoredRow.allIn(Checkout.own()).stream()
                .filter(row -> row.baseline() > 0)
                .map(StoredRow::name)
                .filter(Goals.MAX_RATIOS::containsKey)
                .sorted()
                .toList();

        assertEquals(Goals.MAX_RATIOS.keySet().stream().sorted().toList(), stored);
        assertTrue(stored.size() <= 20);
    }

    @Test
    void onlyAResultWithAGoalCanMissIt() {
        assertTrue(meetsGoal("hibernation of 1 GiB", 11));
        assertFalse(meetsGoal("hibernation of 1 GiB", 13));
        assertTrue(meetsGoal("resume of 1 GiB", 1000));
    }

    private static boolean meetsGoal(String name, double seconds) {
        return Measurement.withBaseline(name, "s", new double[] {seconds}, "dd", new double[] {10})
                .isGoalMet();
    }
}
