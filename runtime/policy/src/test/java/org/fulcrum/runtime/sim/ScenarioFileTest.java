package org.fulcrum.runtime.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.fulcrum.runtime.input.InvalidLineException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScenarioFileTest {
    @Test
    void builtInScenariosAreValid() {
        for (String name : Experiment.BUILT_IN) {
            assertFalse(Experiment.builtInScenario(name).variants().isEmpty(), name);
        }
    }

    @Test
    void quantitiesAcceptUnitsAndVariables() throws InvalidLineException {
        ScenarioFile file = ScenarioFile.parse("""
                vary p 1 4
                nodes 2 cores 4 memory 1.5GB
                jobs 4*p on n1,n2 length 1h/p memory 20%*1MB  # 200 kB
                link 100MB/s
                noise 10%
                """);
        Scenario lastVariant = file.variants().getLast();
        assertEquals("4", lastVariant.label());
        assertEquals(16, lastVariant.jobGroups().getFirst().count());
        assertEquals(
                new Distribution.Fixed(900), lastVariant.jobGroups().getFirst().length());
        assertEquals(1_500_000_000L, lastVariant.nodes().getFirst().memoryBytes());
        assertEquals(100e6, lastVariant.settings().linkBytesPerSecond());
        assertEquals(0.1, lastVariant.settings().noise());
    }

    @Test
    void nodesAreDistributedOverSites() throws InvalidLineException {
        Scenario scenario = ScenarioFile.parse("nodes 5 sites 2\njobs 1 on site:s2 length 1")
                .variants()
                .getFirst();
        assertEquals(
                List.of("s1", "s2", "s1", "s2", "s1"),
                scenario.nodes().stream().map(Scenario.Node::site).toList());
        assertEquals(List.of(1, 3), scenario.jobGroups().getFirst().nodes());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            node 3                          | line 2: node: unknown statement; did you mean nodes?
            jobs 1 on n9 length 1           | line 2: jobs: no node is named 'n9'; nodes defined so far: n1..n1
            jobs 1 on n1                    | line 2: jobs: the length of the jobs is missing
            jobs one on n1 length 1         | line 2: jobs: the count must be a number, not 'one'
            jobs 1.5 on n1 length 1         | line 2: jobs: the count must be a whole number, not 1.5
            jobs 1 on n1 length -4          | line 2: length: the value is -4; it must lie between
            jobs 1 on n1 length 4 parsecs 3 | line 2: parsecs: unknown property; known words are length, cpu
            jobs 1 on n1 length 4parsecs    | line 2: length: '4parsecs' has the unknown unit 'parsecs'
            jobs 1 at n1 length 1           | line 2: jobs: expected 'on', not 'at'
            jobs 1 on n1 length             | line 2: length: the value is missing at the end of the line
            arrivals 1 on n1 length 1       | line 2: arrivals: the time between two arrivals is missing
            nodes 1 speed fast              | line 2: speed: the value must be a number, not 'fast'
            site b takes a                  | line 2: site: no node belongs to site 'a'
            at 3 explode n1                 | line 2: explode: unknown change
            balance hysteresis 0            | line 2: hysteresis: the value is 0.0; it must lie between
            until 5 6                       | line 2: until: unexpected '6' at the end of the line
            gossip slow                     | line 2: gossip: 'slow' is not allowed; it must be real or fast
            at 3 memory n1 -4MB             | line 2: memory: the value is -4MB; it must lie between
            until 5                         | line 2: the scenario has neither jobs nor arrivals
            """)
    void invalidLineIsReportedWithNumberAndReason(String line, String message) {
        InvalidLineException error =
                assertThrows(InvalidLineException.class, () -> ScenarioFile.parse("nodes 1\n" + line));
        assertEquals(message, String.valueOf(error.getMessage()).substring(0, message.length()));
    }

    @Test
    void scenarioWithoutUsableNodeIsRejected() {
        InvalidLineException error = assertThrows(
                InvalidLineException.class, () -> ScenarioFile.parse("nodes 2 speed 0\njobs 1 on n1 length 1"));
        assertEquals("line 2: the scenario has no node that can compute", error.getMessage());
    }
}
