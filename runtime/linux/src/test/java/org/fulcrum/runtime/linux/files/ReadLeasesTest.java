package org.fulcrum.runtime.linux.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.testing.Await;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes leases on a file that this process has mapped for reading. */
class ReadLeasesTest {
    private static final int PID = (int) ProcessHandle.current().pid();

    private Path file;
    private MappedByteBuffer mapped;
    private List<Vma> mappings;

    @BeforeEach
    void map(@TempDir Path directory) throws IOException {
        file = Files.writeString(directory.resolve("file"), "to be read");
        try (FileChannel channel = FileChannel.open(file)) {
            mapped = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
        }
        mappings = ProcFs.mappings(PID).stream()
                .filter(v -> v.path().equals(file.toString()))
                .toList();
        assertEquals(1, mappings.size());
    }

    @Test
    void writerWaitsUntilLeaseIsReleased() throws Exception {
        ReadLeases leases = ReadLeases.acquire(PID, mappings, FileLeases.now());
        assertEquals(Optional.empty(), leases.fileWithWaitingWriter());
        CompletableFuture<Void> writer = new CompletableFuture<>();
        Thread.ofPlatform().start(() -> {
            try {
                Files.writeString(file, "written", StandardOpenOption.WRITE);
                writer.complete(null);
            } catch (IOException e) {
                writer.completeExceptionally(e);
            }
        });
        Await.until(
                "the waiting writer is noticed",
                () -> leases.fileWithWaitingWriter().isPresent());
        assertEquals(Optional.of(file.toString()), leases.fileWithWaitingWriter());
        assertFalse(writer.isDone());
        leases.close();
        writer.get(30, TimeUnit.SECONDS);
        assertEquals('w', mapped.get(0));
    }

    @Test
    void fileOpenForWritingCannotBeLeased() throws IOException {
        try (FileChannel writer = FileChannel.open(file, StandardOpenOption.WRITE)) {
            ReadLeases.FileOpenForWriting refusal = assertThrows(
                    ReadLeases.FileOpenForWriting.class, () -> ReadLeases.acquire(PID, mappings, FileLeases.now()));
            assertEquals(file.toString(), refusal.getMessage());
            assertEquals(0, writer.position());
        }
    }
}
