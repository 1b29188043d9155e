package org.fulcrum.runtime.member.report;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UserNamesTest {
    @Test
    void namesComeFromTheFileAndFromTheSystem(@TempDir Path directory) throws IOException {
        UserNames names =
                new UserNames(Files.writeString(directory.resolve("passwd"), "jörg:x:5001:5001::/:/bin/sh\n"));

        assertEquals("jörg", names.of(5001));
        await().pollInSameThread()
                .atMost(Duration.ofSeconds(20))
                .until(() -> names.of(65_534).equals("nobody"));
    }
}
