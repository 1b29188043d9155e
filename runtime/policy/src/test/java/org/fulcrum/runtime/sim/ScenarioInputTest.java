package org.fulcrum.runtime.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.input.InvalidLineException;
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
                "jobs 8 on n1 length 100s memory 5min | needs a unit of size",
                "nodes 2 cores 4s | cannot be the time",
                "nodes 2 sites 0 | must lie between 1 and",
                "nodes 2 site a sites 2 | either 'site' or 'sites'",
                "window 0 | must lie between 1 and",
                "at 5s drain n1 again 9s | unexpected 'again'",
                "jobs 1 on n1,n4..n2 length 1 | the range n4..n2 is empty",
                "jobs 1 on n1,site:x length 1 | no node belongs to site 'x'",
                "jobs 1 on n1 length 1 at 5 from 6 | mean the same",
                "jobs 1 on n1 length 1 until 5 | not allowed for jobs",
                "balance margin 0.1;balance margin 0.2 | line 2 sets it already",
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
    @CsvSource({
        "8G, 8589934592",
        "8 GiB, 8589934592",
        "8gb, 8000000000",
        "8 g, 8589934592",
        "512m, 536870912",
        "1Gi, 1073741824",
        "2*4kB, 8000",
        "3000B, 3000"
    })
    void sizeIsRead(String text, double bytes) throws InvalidLineException {
        Statement statement = new Statement(1, "memory " + text, Map.of());

        assertEquals(
                bytes, statement.quantity(Statement.Dimension.SIZE, statement.property(List.of("memory")), 0, 1e15));
    }

    @Test
    void runThatStopsEarlyCountsItsUnfinishedJobs() throws InvalidLineException {
        Outcome outcome =
                Experiment.run(ScenarioFile.parse(NODES + "jobs 8 on n1 length 100s\nuntil 50s"), "ours", 1, () -> 0);

        assertEquals(List.of(50.0, 8, 1.0), List.of(outcome.seconds(), outcome.unfinished(), outcome.meanSlowdown()));
    }

    @Test
    void letterCaseAndFormOfListsDoNotMatter() throws InvalidLineException {
        assertEquals(
                ScenarioFile.parse(NODES + "jobs 2 on n2..n4 length uniform 30s 5min class urgent\nat 1h drain all")
                        .variants(),
                ScenarioFile.parse(
                                "NODES\u00a04 Cores 2\rJobs 2 ON N[2-4] LENGTH Uniform 30 S 5M class URGENT\r\nAt 1 hour DRAIN All")
                        .variants());
    }

    @Test
    void shortLinesCannotNameBillionsOfNodes() {
        InvalidLineException error = assertThrows(
                InvalidLineException.class,
                () -> ScenarioFile.parse("nodes 100000\njobs 0 on " + "all,".repeat(50_000) + "n1 length 1"));
        assertTrue(error.problem().contains("too large"), error::problem);
    }
}
