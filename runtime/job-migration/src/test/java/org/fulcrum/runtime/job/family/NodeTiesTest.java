package org.fulcrum.runtime.job.family;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeTiesTest {
    @ParameterizedTest
    @CsvSource({
        "pids.max, 100, true",
        "pids.max, 4194304, false",
        "pids.max, max, false",
        "devices.list, a *:* rwm, false",
        "devices.list, c 1:3 rwm, true",
        "memory.max, 4194304, true"
    })
    void onlyAChosenValueCountsAsALimit(String name, String value, boolean isLimit, @TempDir Path group)
            throws IOException {
        assertEquals(isLimit, NodeTies.isLimit(Files.writeString(group.resolve(name), value + "\n")));
    }
}
