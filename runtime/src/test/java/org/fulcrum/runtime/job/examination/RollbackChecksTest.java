package org.fulcrum.runtime.job.examination;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RollbackChecksTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            tar -c frames, true
            tar czf out.tgz frames, true
            tar -C src --create ., true
            tar -xOf archive.tar, false
            tar xf - results, false
            tar -x -Csrc --no-recursion, false
            rm -rf frames, true
            rm -f core, false
            find . -name core -delete, true
            find . -exec simulate {} +, false
            gzip -c frames, false
            """)
    void onlyProgramsThatCompareFilesDelayACheckpoint(String command, boolean delays) {
        List<String> words = List.of(command.split(" ", -1));

        assertEquals(delays, RollbackChecks.comparesFiles(words.getFirst(), words.subList(1, words.size())));
    }
}
