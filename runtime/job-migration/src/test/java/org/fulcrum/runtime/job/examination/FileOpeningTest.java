package org.fulcrum.runtime.job.examination;

import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FileOpeningTest {
    @ParameterizedTest
    @CsvSource({
        "file, READ, ''",
        "new, READ, /new does not exist",
        "file, WRITE, ''",
        "new, WRITE, ''",
        "logs/2027/out, WRITE, /logs/2027 does not exist",
        "logs/2027/out, WRITE_WITH_DIRECTORIES, ''",
        "file/out, WRITE_WITH_DIRECTORIES, /file/out does not exist"
    })
    void obstacleNamesThePathThatIsWrong(String name, FileOpening.Mode mode, String expected, @TempDir Path directory)
            throws IOException {
        Files.createFile(directory.resolve("file"));
        assertEquals(
                expected,
                new FileOpening(directory + "/" + name, mode)
                        .obstacle(RUNTIME)
                        .orElse("")
                        .replace(directory.toString(), ""));
    }
}
