package org.fulcrum.runtime.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.core.balance.InvalidLineException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a scenario means what it says. */
class ScenarioInputTest {
    private static final String NODES = "nodes 4 cores 2\n";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "jobs 8 on n1 length 100s memory 3000 | needs a unit of size",
                "jobs 8 on n1 length 100s memory uniform 1MB 3000000 | needs a unit of size",
                "jobs 8 on n1 length 100s memory 5m | needs a unit of size",
                "jobs 8 on n1 length 100MB | cannot be the size",
                "jobs 8 on n1 length 100s length 5s | stands twice",
                "until 5s;until 6s | line 2 has"
            })
    void unclearLineIsRefused(String lines, String cause) {
        String message = String.valueOf(assertThrows(
                        InvalidLineException.class, () -> ScenarioFile.parse(NODES + lines.replace(';', '\n')))
                .getMessage());

        assertTrue(message.contains(cause), message);
    }

    @ParameterizedTest
    @CsvSource({"8G, 8589934592", "8 GiB, 8589934592", "8gb, 8000000000", "2*4kB, 8000", "3000B, 3000"})
    void sizeIsRead(String text, double bytes) throws InvalidLineException {
        Statement statement = new Statement(1, "memory " + text, Map.of());

        assertEquals(bytes, statement.size(statement.property(), 0, 1e15));
    }

    @Test
    void runThatStopsEarlyCountsItsUnfinishedJobs() throws InvalidLineException {
        Outcome outcome =
                Experiment.run(ScenarioFile.parse(NODES + "jobs 8 on n1 length 100s\nuntil 50s"), "ours", 1, () -> 0);

        assertEquals(List.of(50.0, 8, 1.0), List.of(outcome.seconds(), outcome.unfinished(), outcome.meanSlowdown()));
    }
}
