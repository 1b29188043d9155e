package org.fulcrum.runtime.job.family;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NextPidsTest {
    @ParameterizedTest
    @CsvSource({"0.0, 500, 32768", "0.37, 20000, 32768", "0.99, 4194000, 4194304"})
    void tenJobsAndTheirNodeCountFarFromEachOther(double position, int lastOfNode, int pidMax) {
        NextPids pids = new NextPids(position);
        int[] starts = IntStream.concat(
                        IntStream.of(lastOfNode),
                        IntStream.generate(() -> pids.next(lastOfNode, pidMax)).limit(10))
                .sorted()
                .toArray();

        assertTrue(starts[0] >= 300 && starts[10] < pidMax, Arrays.toString(starts));
        for (int i = 1; i < starts.length; i++) {
            assertTrue(starts[i] - starts[i - 1] > pidMax / 32, Arrays.toString(starts));
        }
    }
}
