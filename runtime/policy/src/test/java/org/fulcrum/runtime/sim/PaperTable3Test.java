package org.fulcrum.runtime.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Repeats Table 3 of the paper (§4.4). A job has processes of different lengths and more processes than cores, and its
 * processes may move.
 */
class PaperTable3Test {
    private static final List<Integer> OPTIMAL_SECONDS = List.of(1798, 1079, 839, 719, 599);

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void withMigrationEveryRowIsWithinOnePercentOfTheOptimum(long seed) {
        List<Experiment.Row> rows = Experiment.rows(Experiment.builtInScenario("table3"), seed, () -> 0)
                .rows();
        for (int i = 0; i < OPTIMAL_SECONDS.size(); i++) {
            Experiment.Row row = rows.get(i);
            assertEquals((long) OPTIMAL_SECONDS.get(i), Math.round(row.optimal()), "the paper's optimal column");
            assertTrue(row.withMigration() <= row.optimal() * 1.01, () -> "seed " + seed + ": " + row);
            assertEquals(1798, row.withoutMigration(), 1);
        }
    }
}
