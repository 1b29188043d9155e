package org.fulcrum.runtime.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlurmQueueTest {
    private static SlurmQueue parse(String lines) {
        return SlurmQueue.parse(lines.replace(";", "|x|"), "|x|");
    }

    @Test
    void jobHasItsNodesAndItsEnd() {
        SlurmQueue queue = parse("""
        124;120_3;5;ann;RUNNING;n[1-2],n7;6;1:00:00;1800000000;a|b c
        125;125;6;bob;COMPLETING;n3;1;UNLIMITED;1831536000;first line
        second line
        """);

        assertEquals(
                List.of(
                        new SlurmQueue.Entry(
                                "124",
                                "120_3",
                                5,
                                "ann",
                                "running",
                                List.of("n1", "n2", "n7"),
                                6,
                                1_800_000_000,
                                "a|b c"),
                        new SlurmQueue.Entry("125", "125", 6, "bob", "completing", List.of("n3"), 1, 0, "first line")),
                queue.allocated());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ' ',
            value = {"7 1", "7_3 1", "7_[1-100] 100", "7_[1,5-9:2%4] 4", "7_[0-3,8,10-11%2] 7"})
    void eachTaskOfAnArrayWaits(String handle, long tasks) {
        assertEquals(
                Map.of(5, tasks),
                parse("7;" + handle + ";5;ann;PENDING;;1;5:00;N/A;sweep").waitingByUser());
    }
}
