package org.fulcrum.runtime.linux.net;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.fulcrum.postal.codec.FrameHeader;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FilePipeTest {
    private static final int FILE_BYTES = 300_001;
    private static final int HEAD_BYTES = 24;
    private static final int FRAME_TYPE = 7;
    private static final long TIMEOUT_MILLIS = 30_000;

    @TempDir
    private Path directory;

    private final byte[] content = new byte[FILE_BYTES];
    private final NativeMemory frame = new NativeMemory(FrameHeader.BYTES + HEAD_BYTES);
    private int file;
    private FrameStream sender;
    private FrameStream receiver;

    @BeforeEach
    void open() throws IOException {
        new Random(5).nextBytes(content);
        Path path = directory.resolve("file");
        Files.write(path, content);
        file = openFile(path);
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (StreamSocket listener = StreamSocket.listen(loopback, 0)) {
            sender = new FrameStream(StreamSocket.connect(loopback, listener.port(), TIMEOUT_MILLIS));
            receiver = new FrameStream(listener.accept());
        }
    }

    private static int openFile(Path path) {
        byte[] name = (path + "\0").getBytes(java.nio.charset.StandardCharsets.UTF_8);
        NativeMemory memory = new NativeMemory(name.length);
        memory.put(0, name, 0, name.length);
        return (int) Kernel.check(Kernel.call(Nr.OPEN, memory.address(), 0), "open");
    }

    @AfterEach
    void close() {
        sender.close();
        receiver.close();
        Descriptors.close(file);
    }

    private byte[] receiveContent(int bytes) throws IOException {
        receiver.receive();
        assertEquals(FRAME_TYPE, receiver.type());
        assertEquals(HEAD_BYTES + (bytes + 7) / 8 * 8, receiver.length());
        byte[] payload = receiver.payload();
        assertArrayEquals(
                new byte[payload.length - HEAD_BYTES - bytes],
                Arrays.copyOfRange(payload, HEAD_BYTES + bytes, payload.length));
        return Arrays.copyOfRange(payload, HEAD_BYTES, HEAD_BYTES + bytes);
    }

    /** Sends aligned and unaligned sizes, one page and several pages, and two consecutive frames. */
    @ParameterizedTest
    @ValueSource(ints = {1, 7, 4096, 16_384, 49_152, 49_153})
    void frameContainsBytesOfFile(int bytes) throws IOException {
        try (FilePipe pipe = new FilePipe()) {
            assertEquals(bytes, pipe.fill(file, 13, bytes));
            sender.send(FRAME_TYPE, 1, frame, HEAD_BYTES, pipe, bytes);
            assertArrayEquals(Arrays.copyOfRange(content, 13, 13 + bytes), receiveContent(bytes));
            assertEquals(bytes, pipe.fill(file, bytes));
            sender.send(FRAME_TYPE, 2, frame, HEAD_BYTES, pipe, bytes);
            assertArrayEquals(Arrays.copyOf(content, bytes), receiveContent(bytes));
            assertEquals(
                    bytes,
                    Kernel.call(Nr.LSEEK, file, 0, 1),
                    "only a fill without an offset advances the file position");
        }
    }

    @Test
    void fillStopsAtEndOfFile() {
        try (FilePipe pipe = new FilePipe()) {
            assertTrue(pipe.capacity() >= 60_000, () -> "capacity " + pipe.capacity());
            assertEquals(11, pipe.fill(file, FILE_BYTES - 11, 50_000));
            assertEquals(0, pipe.fill(file, FILE_BYTES, 50_000));
        }
    }

    @Test
    void fillingFromDirectoryReturnsError() {
        int directoryDescriptor = openFile(directory);
        try (FilePipe pipe = new FilePipe()) {
            assertEquals(-Errno.EINVAL, pipe.fill(directoryDescriptor, 100));
        } finally {
            Descriptors.close(directoryDescriptor);
        }
    }
}
