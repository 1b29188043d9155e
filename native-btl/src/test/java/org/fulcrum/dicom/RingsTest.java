package org.fulcrum.dicom;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.fulcrum.postal.ring.Kind;
import org.fulcrum.postal.ring.RingConsumer;
import org.fulcrum.postal.ring.RingException;
import org.fulcrum.postal.ring.RingMemory;
import org.fulcrum.postal.ring.RingProducer;
import org.fulcrum.testing.NativeCode;
import org.fulcrum.testing.Sanitized;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the ring in C with the golden vectors, and together with the ring in Java in the same memory. */
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Sanitized
class RingsTest {
    private static final Path VECTORS = Path.of("../postal/src/test/resources/org/fulcrum/postal/ring/rings.txt")
            .toAbsolutePath();
    private static final int RING_BYTES = 1 << 16;
    private static final long MESSAGES = TestRun.quickOrFull(20_000, 200_000);

    private final Path directory;

    RingsTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @BeforeAll
    void compile() throws Exception {
        List<String> command = NativeCode.compileCommand(Path.of(program()));
        command.addAll(List.of("src/test/c/rings.c", "dicom/ring.c"));
        Process gcc = start(command.toArray(String[]::new));
        assertEquals("", new String(gcc.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
        assertEquals(0, gcc.waitFor());
    }

    private String program() {
        return directory.resolve("rings").toString();
    }

    private static Process start(String... command) throws IOException {
        return new ProcessBuilder(List.of(command)).redirectErrorStream(true).start();
    }

    @Test
    void ringsInCMatchGoldenVectors() throws Exception {
        Process script = start(program(), "script", VECTORS.toString());
        String output = new String(script.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, script.waitFor(), output);
        assertTrue(output.endsWith(" 0 wrong\n"), output);
    }

    private MemorySegment ring(Path file, Arena arena) throws IOException {
        long bytes = RingMemory.HEADER_BYTES + (long) RING_BYTES;
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            MemorySegment memory = channel.map(FileChannel.MapMode.READ_WRITE, 0, bytes, arena);
            RingMemory.create(memory, RING_BYTES, 0);
            return memory;
        }
    }

    private static int length(long number) {
        return (int) (number * 7919 % 3001);
    }

    @Test
    void recordsFromCAreConsumedInJava() throws Exception {
        Path file = Files.createTempFile(directory, "ring", "");
        try (Arena arena = Arena.ofShared()) {
            RingConsumer consumer = new RingConsumer(RingMemory.open(ring(file, arena)));
            Process producer = start(program(), "produce", file.toString(), Long.toString(MESSAGES));
            for (long number = 0; number < MESSAGES; number++) {
                take(consumer, number);
            }
            assertTrue(producer.waitFor(30, TimeUnit.SECONDS));
            assertEquals(0, producer.exitValue());
        }
    }

    private static void take(RingConsumer consumer, long number) throws RingException {
        while (!consumer.findFirst()) {
            Thread.onSpinWait();
        }
        assertEquals(number, consumer.tag());
        MemorySegment payload = consumer.payload();
        assertEquals(length(number), payload.byteSize());
        for (long i = 0; i < payload.byteSize(); i++) {
            assertEquals((byte) (number + i), payload.get(ValueLayout.JAVA_BYTE, i));
        }
        consumer.consume();
    }

    @Test
    void recordsFromJavaAreConsumedInC() throws Exception {
        Path file = Files.createTempFile(directory, "ring", "");
        try (Arena arena = Arena.ofShared()) {
            RingProducer producer = new RingProducer(RingMemory.open(ring(file, arena)));
            Process consumer = start(program(), "consume", file.toString(), Long.toString(MESSAGES));
            for (long number = 0; number < MESSAGES; ) {
                Optional<MemorySegment> room = producer.reserve(length(number), Kind.WHOLE, number);
                if (room.isPresent()) {
                    for (long i = 0; i < length(number); i++) {
                        room.get().set(ValueLayout.JAVA_BYTE, i, (byte) (number + i));
                    }
                    assertTrue(producer.commit());
                    number++;
                }
            }
            assertTrue(consumer.waitFor(30, TimeUnit.SECONDS));
            assertEquals(0, consumer.exitValue());
        }
    }
}
