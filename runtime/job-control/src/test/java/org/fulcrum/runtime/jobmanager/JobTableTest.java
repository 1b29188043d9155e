package org.fulcrum.runtime.jobmanager;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.fulcrum.testing.Release02State;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobTableTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "n1 | stayed ENDED 768, moved LEFT null, doomed LEFT null, away ENDED 15",
                "n2 | moved ENDED 1792",
                "n3 | doomed LOST null"
            })
    void listOfRelease02Opens(String node, String expected, @TempDir Path directory) throws IOException {
        Path state = Release02State.copy(node, directory);
        Path list = state.resolve("job-list");
        // Entries expire after 7 days.
        Files.writeString(
                list,
                Files.readString(list).replaceAll("(?<=\"changedMillis\":)\\d+", "" + System.currentTimeMillis()));

        assertEquals(
                expected,
                new JobTable(state)
                        .all().stream()
                                .map(entry -> entry.job().name() + " " + entry.stage() + " " + entry.waitStatus())
                                .collect(Collectors.joining(", ")));
    }
}
