package org.fulcrum.runtime.linux.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChangeWatchTest {
    @Test
    void reportsEachWriteOnce(@TempDir Path directory) throws IOException {
        Path path = Files.writeString(directory.resolve("file"), "old");
        try (ChangeWatch watch = new ChangeWatch();
                DescriptorPool pool = new DescriptorPool()) {
            int fd = pool.add(Descriptors.openForReading(path.toString()));
            assertTrue(watch.takeChange(fd));
            assertEquals("old", Files.readString(path));
            assertFalse(watch.takeChange(fd));

            Files.writeString(path, "new");

            assertTrue(watch.takeChange(fd));
            assertFalse(watch.takeChange(fd));
        }
    }

    @Test
    void mappingCountsAsAWriterUntilItsEndIsAChange(@TempDir Path directory) throws IOException {
        Path path = Files.writeString(directory.resolve("file"), "old");
        try (ChangeWatch watch = new ChangeWatch();
                DescriptorPool pool = new DescriptorPool()) {
            int fd = pool.add(Descriptors.openForReading(path.toString()));
            try (Arena arena = Arena.ofConfined()) {
                NativeMemory mapping = NativeMemory.ofFile(path, Long.BYTES, arena);
                assertTrue(watch.takeChange(fd));
                mapping.putLong(0, 1);
                assertTrue(ChangeWatch.mayHaveWriter(fd));
            }

            assertFalse(ChangeWatch.mayHaveWriter(fd));
            assertTrue(watch.takeChange(fd));
        }
    }
}
