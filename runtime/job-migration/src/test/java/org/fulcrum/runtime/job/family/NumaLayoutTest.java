package org.fulcrum.runtime.job.family;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.fulcrum.runtime.linux.proc.KernelText;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NumaLayoutTest {

    /** The first two values have the NUMA nodes of each thread. The last one has the new nodes for the old 0 to 3. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0-3       | 0-3       | 0-3 | 0 1 2 3",
                "0         | 2         | 0-3 | 2 0 1 3",
                "0-1 0 1   | 2-3 3 2   | 0-3 | 3 2 0 1",
                "0 1 2 3   | 0 0 1 1   | 0-1 | 0 0 1 1",
                "0-3       | 0-1       | 0-1 | 0 1 0 1",
                "1         | 0         | 2   | 2 2 2 2"
            })
    void memoryFollowsItsThreads(String before, String after, String allowed, String expected) {
        String[] old = before.split(" ", -1);
        NumaLayout layout = new NumaLayout(
                IntStream.range(0, old.length)
                        .mapToObj(tid -> new NumaLayout.OfThread(
                                tid, KernelText.numbers(old[tid]).toByteArray(), new NumaLayout.Policy(0, new byte[0])))
                        .toList(),
                List.of());

        assertEquals(
                expected,
                IntStream.range(0, 4)
                        .map(layout.translation(
                                tid -> KernelText.numbers(after.split(" ", -1)[tid]), KernelText.numbers(allowed)))
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining(" ")));
    }
}
