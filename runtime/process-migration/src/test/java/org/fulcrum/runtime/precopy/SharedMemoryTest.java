package org.fulcrum.runtime.precopy;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.fulcrum.runtime.linux.crypto.LibCryptoProvider;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedMemoryTest {
    private static final int MAX_BYTES = 8 * SharedMemory.BLOCK_BYTES;

    private byte[] copy = new byte[0];
    private long sentBytes;

    private final SharedMemory.Target target = new SharedMemory.Target() {
        @Override
        public void begin() {
            copy = Arrays.copyOf(copy, MAX_BYTES);
            sentBytes = 0;
        }

        @Override
        public void write(long offset, ByteBuffer bytes) {
            sentBytes += bytes.limit();
            bytes.get(0, copy, (int) offset, bytes.limit());
        }

        @Override
        public void end(long size) {
            copy = Arrays.copyOf(copy, (int) size);
        }
    };

    @BeforeAll
    static void loadLibrary() {
        LibCryptoProvider.install();
    }

    @Test
    void copyEqualsFileAfterAnyChangesBetweenScansAndRounds(@TempDir Path directory) throws IOException {
        Path path = Files.createFile(directory.resolve("memory"));
        SplittableRandom random = new SplittableRandom(1);
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw");
                SharedMemory memory = new SharedMemory(Descriptors.openForReading(path.toString()), target)) {
            for (int move = 0; move < 200; move++) {
                memory.scan();
                change(file, random);
                memory.send(_ -> random.nextInt(5) > 0);
                change(file, random);
                memory.complete();
                assertArrayEquals(Files.readAllBytes(path), copy);
            }
            memory.complete();
            assertEquals(0, sentBytes, "unchanged blocks do not travel");
        }
    }

    @Test
    void copyIsCompleteWithoutAnyRound(@TempDir Path directory) throws IOException {
        byte[] content = new byte[MAX_BYTES - 5];
        new SplittableRandom(1).nextBytes(content);
        Path path = Files.write(directory.resolve("memory"), content);
        try (SharedMemory memory = new SharedMemory(Descriptors.openForReading(path.toString()), target)) {
            memory.complete();
        }

        assertArrayEquals(content, copy);
    }

    private static void change(RandomAccessFile file, SplittableRandom random) throws IOException {
        if (random.nextInt(3) == 0) {
            file.setLength(random.nextInt(MAX_BYTES));
        }
        byte[] bytes = new byte[random.nextInt(20_000)];
        if (random.nextBoolean()) {
            random.nextBytes(bytes);
        }
        file.seek(random.nextInt(MAX_BYTES - bytes.length));
        file.write(bytes);
    }
}
