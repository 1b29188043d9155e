package org.fulcrum.runtime.linux.files;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FileKindsTest {
    @ParameterizedTest
    @CsvSource({"/proc/self/exe, true", "/dev/zero, true", "/dev/urandom, true", "/dev/tty, false", "/tmp, false"})
    void readsFillBuffersOnlyIfFileNeverBlocks(Path file, boolean expected) {
        assertEquals(expected, FileKinds.fillsBuffers(file));
    }
}
