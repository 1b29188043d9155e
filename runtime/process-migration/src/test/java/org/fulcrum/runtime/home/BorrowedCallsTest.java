package org.fulcrum.runtime.home;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.linux.deputy.DeputyParking.Deputy;
import org.fulcrum.runtime.linux.deputy.NoDeputy;
import org.fulcrum.runtime.linux.files.FileHashes;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.net.StreamSocket;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Epoll;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.CallLayout;
import org.fulcrum.runtime.wire.Frames;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the calls that the runtime executes itself, also after an earlier runtime was killed. Uses real files and a
 * real stream.
 */
class BorrowedCallsTest {
    private static final int BYTES = 10_000;
    private static final int DONE_BYTES = 4_000;
    private static final int AT_CWD = -100;
    private static final int O_RDWR = 2;
    private static final int O_APPEND = 0x400;
    private static final int SEEK_SET = 0;
    private static final int SEEK_CUR = 1;
    private static final int POLLIN = 1;
    private static final long TIMEOUT_MILLIS = 30_000;

    @TempDir
    private Path directory;

    private final byte[] bytes = new byte[BYTES];
    private final Deputy deputy = NoDeputy.ofThisProcess();

    private final NativeMemory scratch = new NativeMemory(BYTES);
    private FileHashes hashes;
    private DeputyState state;
    private FrameStream host;
    private FrameStream home;
    private ResultWriter results;
    private BorrowedCalls calls;
    private Path file;
    private int fd;

    @BeforeEach
    void connect() throws IOException {
        new Random(1).nextBytes(bytes);
        file = Files.write(directory.resolve("file"), new byte[0]);
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (StreamSocket listening = StreamSocket.listen(loopback, 0)) {
            host = new FrameStream(StreamSocket.connect(loopback, listening.port(), TIMEOUT_MILLIS));
            home = new FrameStream(listening.accept());
        }
        hashes = new FileHashes(directory);
        state = NoDeputyState.of(deputy, directory, hashes);
        results = new ResultWriter(home, state);
        calls = new BorrowedCalls(state.descriptors(), results, new ReadAhead(home, state, () -> true), -1);
        fd = open(O_RDWR);
    }

    @AfterEach
    void close() {
        calls.close();
        state.close();
        Descriptors.close(fd);
        hashes.close();
        deputy.close();
        host.close();
        home.close();
    }

    private int open(int flags) {
        byte[] name = (file + "\0").getBytes(StandardCharsets.UTF_8);
        NativeMemory path = new NativeMemory(name.length);
        path.buffer().put(name);
        return (int) Kernel.check(Kernel.call(Nr.OPENAT, AT_CWD, path.address(), flags, 0), "openat");
    }

    /** Sends a call as a host does. Returns the request that arrives at home. */
    private CallRequest sendCall(int nr, int flags) throws IOException {
        return sendCall(nr, flags, 0, BYTES);
    }

    private CallRequest sendCall(int nr, int flags, long argument1, long argument2) throws IOException {
        byte[] input = (flags & CallLayout.IN) == 0 ? new byte[0] : bytes;
        ByteBuffer payload = ByteBuffer.allocate(CallLayout.BUFFERS + CallLayout.BUFFER_BYTES + input.length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(NoDeputy.MIRROR_TID)
                .putInt(flags == 0 ? 0 : 1)
                .putLong(nr)
                .putLong(fd)
                .putLong(argument1)
                .putLong(argument2)
                .position(CallLayout.BUFFERS)
                .putShort((short) 1)
                .putShort((short) flags)
                .putInt(1)
                .putInt(BYTES)
                .putInt(0)
                .put(input);
        host.send(Frames.CALL, 7, payload.array());
        home.receive();
        return new CallRequest(home, ParasiteLayout.SLOT_DATA_BYTES);
    }

    /** Returns the result that the host receives. */
    private long receiveResult() throws IOException {
        host.receive();
        assertEquals(Frames.CALL_RESULT, host.type());
        return host.payloadLong(0);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "execve, 59, 0, 0, 0",
        "mprotect, 10, 0, 0, 0",
        "unknown call, 9999, 0, 0, 0",
        "unknown pseudo call, -9, 0, 0, 0",
        "unknown ioctl, 16, 0, 12345, 0",
        "read to an address, 0, 0, 4096, 8",
        "read beyond its buffer, 0, 2, 0, 10001",
        "write without input, 1, 2, 0, 10000",
        "poll without input, 7, 2, 1250, 0",
        "more events than fit, 232, 2, 0, 10000"
    })
    void homeRefusesCallsThatTheTableDoesNotForward(String name, int nr, int flags, long argument1, long argument2)
            throws IOException {
        try (Epoll epoll = new Epoll();
                CallService service = new CallService(state, home, epoll, new AtomicLong(), -1)) {
            CallRequest call = sendCall(nr, flags, argument1, argument2);
            assertFalse(CallCheck.allows(call), name);
            service.handle(call);
            assertEquals(-Errno.EPERM, receiveResult());
        }
    }

    @Test
    void writeToSetuidFileIsLeftToTheMirror() throws IOException {
        Files.setAttribute(file, "unix:mode", 04755);
        assertEquals(0, calls.execute(sendCall(Nr.WRITE, CallLayout.IN)));
        assertEquals(0, Files.size(file));
    }

    @Test
    void readOfKernelFileIsLeftToTheMirror() throws IOException {
        Descriptors.close(fd);
        file = Path.of("/proc/version");
        fd = open(0);
        assertEquals(0, calls.execute(sendCall(Nr.READ, CallLayout.OUT)));
    }

    @Test
    void interruptedWriteIsCompleted() throws IOException {
        CallRequest call = sendCall(Nr.WRITE, CallLayout.IN);
        results.begin(call, 0);
        assertEquals(DONE_BYTES, Kernel.call(Nr.WRITE, fd, call.inputAddress(0), DONE_BYTES));
        calls.completeInterrupted(call);
        assertEquals(BYTES, receiveResult());
        assertArrayEquals(bytes, Files.readAllBytes(file));
    }

    @Test
    void interruptedReadIsCompleted() throws IOException {
        Files.write(file, bytes);
        Kernel.call(Nr.LSEEK, fd, 1000, SEEK_SET);
        CallRequest call = sendCall(Nr.READ, CallLayout.OUT | CallLayout.SIZED_BY_RESULT);
        results.begin(call, 1000);
        assertEquals(DONE_BYTES, Kernel.call(Nr.READ, fd, scratch.address(), DONE_BYTES));
        calls.completeInterrupted(call);
        assertEquals(BYTES - 1000, receiveResult());
        byte[] payload = host.payload();
        int from = CallLayout.RESULT_HEAD_BYTES + CallLayout.OUT_HEAD_BYTES;
        assertArrayEquals(
                Arrays.copyOfRange(bytes, 1000, BYTES), Arrays.copyOfRange(payload, from, from + BYTES - 1000));
        assertEquals(BYTES, Kernel.call(Nr.LSEEK, fd, 0, SEEK_CUR));
    }

    /** The earlier runtime was killed before it had written anything. */
    @Test
    void interruptedWriteWithoutProgressIsExecuted() throws IOException {
        CallRequest call = sendCall(Nr.WRITE, CallLayout.IN);
        results.begin(call, 0);
        calls.completeInterrupted(call);
        assertEquals(BYTES, receiveResult());
        assertArrayEquals(bytes, Files.readAllBytes(file));
    }

    /**
     * The file position does not show how many bytes were appended. So the mirror appends them, because it records what
     * it has done.
     */
    @Test
    void appendingWriteIsLeftToMirror() throws IOException {
        Descriptors.close(fd);
        fd = open(O_RDWR | O_APPEND);
        assertEquals(0, calls.execute(sendCall(Nr.WRITE, CallLayout.IN)));
        assertEquals(0, Files.size(file));
    }

    @Test
    void interruptedWriteToPipeFailsAsUnknown() throws IOException {
        Descriptors.close(fd);
        assertEquals(0, Kernel.call(Nr.PIPE2, scratch.address(), 0));
        fd = scratch.getInt(4);
        Descriptors.close(scratch.getInt(0));
        CallRequest call = sendCall(Nr.WRITE, CallLayout.IN);
        results.begin(call, 0);
        IOException failure = assertThrows(IOException.class, () -> calls.completeInterrupted(call));
        assertEquals(
                "the daemon of the home node died during call 1 on descriptor " + fd
                        + "; it is unknown whether the call was executed",
                failure.getMessage());
    }

    /** Returns the flags of the result that the host receives. */
    private int receiveFlags() throws IOException {
        assertEquals(0, receiveResult());
        return (int) host.payloadLong(8);
    }

    /** Otherwise, the host would answer the same poll with 0 forever. */
    @Test
    void pollResultIsNotQuietIfDescriptorBecameReady() throws IOException {
        Descriptors.close(fd);
        assertEquals(0, Kernel.call(Nr.PIPE2, scratch.address(), 0));
        fd = scratch.getInt(0);
        int writeEnd = scratch.getInt(4);
        CallRequest call = sendCall(Nr.POLL, CallLayout.IN);

        assertTrue(state.readiness().watch(fd, POLLIN));
        results.begin(call);
        results.send(call.sequence(), 0, CallLayout.QUIET);
        assertEquals(CallLayout.QUIET, receiveFlags());
        results.repeat(call); // the host has lost the result, and the runtime watches no descriptors
        assertEquals(0, receiveFlags());

        results.begin(call);
        Kernel.call(Nr.WRITE, writeEnd, scratch.address(), 1);
        results.send(call.sequence(), 0, CallLayout.QUIET);
        host.receive();
        assertEquals(Frames.POLLS_OUTDATED, host.type());
        assertEquals(0, receiveFlags());
        Descriptors.close(writeEnd);
    }
}
