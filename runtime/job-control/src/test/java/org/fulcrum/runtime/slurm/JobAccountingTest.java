package org.fulcrum.runtime.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JobAccountingTest {
    private static final String SACCT = """
            7|10|20|10|00:09.000
            7|1000|1060|60|01:00.500
            7.batch|1000|1060|60|01:00.500
            7|1100|91100|90000|1-02:00:00
            7|91200|Unknown|5|00:00:00
            7.batch|91200|Unknown|5|00:00:00
            8|1000|1010|10|00:03.000
            8|Unknown|Unknown|0|00:00:00
            9|1000|1010|10|00:03.000""";

    private static final SlurmLink SLURM =
            new CommandAnswers(words -> words.getFirst().equals("sacct")
                    ? SACCT
                    : "sstat: error: a warning\n7.batch|cpu=00:00:04,energy=0,mem=1M\n7.0|cpu=00:01:00,mem=1M");

    @Test
    void sumsTheAllocationsAndRunningStepsButNoOlderJobWithTheSameId() throws IOException {
        assertEquals(
                Map.of(
                        "7",
                        new JobAccounting.Total(3, 90_065, 60.5 + 26 * 3600 + 64),
                        "8",
                        new JobAccounting.Total(1, 10, 3)),
                new JobAccounting(new SlurmController(SLURM)).totals(Map.of("7", 1001L, "8", 1001L)));
    }
}
