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

    @ParameterizedTest
    @CsvSource(textBlock = """
            find . -exec simulate {} +, false, true
            du -s frames, true, true
            chmod -R go= frames, true, true
            grep -r error logs, true, true
            grep -ierror, false, false
            cp -a frames copy, false, true
            cp frame copy, false, false
            diff -ur old new, false, true
            ls -lR, false, true
            ls -lart, false, false
            python3 walk.py, true, false
            """)
    void programsThatWalkATreeAreRecognized(String command, boolean hasOpenDirectory, boolean walks) {
        List<String> words = List.of(command.split(" ", -1));

        assertEquals(
                walks, RollbackChecks.walksTree(words.getFirst(), words.subList(1, words.size()), hasOpenDirectory));
    }
}
