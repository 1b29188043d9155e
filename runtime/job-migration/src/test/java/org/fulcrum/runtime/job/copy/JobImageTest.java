package org.fulcrum.runtime.job.copy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.holding.BrokenConnection;
import org.fulcrum.runtime.job.holding.DatagramClient;
import org.fulcrum.runtime.job.holding.DirectoryListing;
import org.fulcrum.runtime.job.holding.EventCounter;
import org.fulcrum.runtime.job.holding.EventPoll;
import org.fulcrum.runtime.job.holding.FileWatcher;
import org.fulcrum.runtime.job.holding.FreedStream;
import org.fulcrum.runtime.job.holding.Holding;
import org.fulcrum.runtime.job.holding.IdleRing;
import org.fulcrum.runtime.job.holding.OpenFile;
import org.fulcrum.runtime.job.holding.PartConnection;
import org.fulcrum.runtime.job.holding.PidDescriptor;
import org.fulcrum.runtime.job.holding.PipeEnd;
import org.fulcrum.runtime.job.holding.ProcessFile;
import org.fulcrum.runtime.job.holding.RegularFile;
import org.fulcrum.runtime.job.holding.RelayedStream;
import org.fulcrum.runtime.job.holding.SignalReader;
import org.fulcrum.runtime.job.holding.SocketEnd;
import org.fulcrum.runtime.job.holding.TerminalEnd;
import org.fulcrum.runtime.job.holding.TimerReader;
import org.fulcrum.runtime.job.holding.UnconnectedSocket;
import org.fulcrum.runtime.job.image.JobImage;
import org.fulcrum.runtime.job.image.NumberedCodec;
import org.fulcrum.runtime.job.ipc.IpcObject;
import org.fulcrum.runtime.job.ipc.MessageQueue;
import org.fulcrum.runtime.job.ipc.Segment;
import org.fulcrum.runtime.job.ipc.SemaphoreSet;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.Numbered;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Writes real programs to a directory, and builds them again. Needs root, but no node. */
@Tag("lab")
@Timeout(120)
class JobImageTest {
    /** A kind of state, statements that create it, and an expression that is true if the program still has it. */
    record Case(Class<?> kind, String statements, String check) {
        @Override
        public String toString() {
            return kind.getSimpleName();
        }
    }

    /** The fields that a later release adds to the description. */
    public record OptionalField(
            @Numbered(value = 99, optional = true) String note) {}

    public record RequiredField(@Numbered(99) String note) {}

    static List<Case> cases() {
        return List.of(
                new Case(
                        RegularFile.class,
                        "f = os.open('f', os.O_RDWR | os.O_CREAT); os.write(f, b'ab'); os.lseek(f, 1, 0); fcntl.flock(f, fcntl.LOCK_EX)",
                        "os.read(f, 9) == b'b' and os.system('flock -n f true') != 0"),
                new Case(
                        DirectoryListing.class,
                        "d = os.scandir('/usr'); first = next(d).name",
                        "sorted([first, *(e.name for e in d)]) == sorted(os.listdir('/usr'))"),
                new Case(
                        ProcessFile.class,
                        "f = os.open('/proc/self/stat', 0)",
                        "int(os.read(f, 99).split()[0]) == os.getpid()"),
                new Case(
                        PipeEnd.class,
                        "r, w = os.pipe(); os.write(w, b'ab'); os.close(w)",
                        "[os.read(r, 9), os.read(r, 9)] == [b'ab', b'']"),
                new Case(
                        TerminalEnd.class,
                        "m, s = os.openpty(); os.write(m, b'a\\n\\x04b'); select.select([m], [], [])",
                        "os.write(m, b'\\n') and [os.read(s, 9) for _ in range(3)] == [b'a\\n', b'', b'b\\n']"),
                new Case(
                        SocketEnd.class,
                        "a, b = socket.socketpair(type=socket.SOCK_SEQPACKET); a.send(b'a'); a.send(b'b')",
                        "[b.recv(9), b.recv(9)] == [b'a', b'b']"),
                new Case(
                        UnconnectedSocket.class,
                        "s = socket.socket(type=socket.SOCK_DGRAM); s.bind(('127.0.0.1', 0)); at = s.getsockname()",
                        "s.sendto(b'a', at) and s.recv(9) == b'a'"),
                new Case(
                        DatagramClient.class,
                        "s, c = (socket.socket(type=socket.SOCK_DGRAM) for _ in 'sc'); s.bind(('127.0.0.1', 0)); c.connect(s.getsockname())",
                        "c.send(b'a') and s.recv(9) == b'a'"),
                new Case(
                        BrokenConnection.class,
                        "a, b = socket.socketpair(); a.send(b'a'); b.send(b'b'); b.close()",
                        "a.recv(1) == b'b' and a.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR) == 104"),
                new Case(
                        EventCounter.class,
                        "e = os.eventfd(2, os.EFD_SEMAPHORE)",
                        "[os.eventfd_read(e), os.eventfd_read(e)] == [1, 1]"),
                new Case(
                        SignalReader.class,
                        "signal.pthread_sigmask(signal.SIG_BLOCK, [10]); s = libc.signalfd(-1, struct.pack('Q120x', 1 << 9), 0); os.kill(os.getpid(), 10)",
                        "os.read(s, 128)[0] == 10"),
                new Case(
                        TimerReader.class,
                        "t = libc.timerfd_create(1, 0); libc.timerfd_settime(t, 0, struct.pack('4q', 0, 0, 0, 1), None)",
                        "os.read(t, 8)[0] == 1"),
                new Case(
                        EventPoll.class,
                        "e, p = os.eventfd(1), select.epoll(); p.register(e, select.EPOLLIN)",
                        "p.poll(0) == [(e, select.EPOLLIN)]"),
                new Case(
                        IdleRing.class,
                        "e, p = select.epoll(), (ctypes.c_uint32 * 30)(); r = libc.syscall(425, 256, p); libc.mmap.restype = ctypes.c_void_p; "
                                + "q = (ctypes.c_uint32 * 3072).from_address(libc.mmap(None, 12288, 3, 1, r, ctypes.c_long(0))); "
                                + "libc.mmap(None, 16384, 3, 1, r, ctypes.c_long(1 << 28)); "
                                + "submit = lambda n: q.__setitem__(p[11] // 4, n) or libc.syscall(426, r, 1, 1, 1, None, ctypes.c_long(0)); submit(1)",
                        "submit(2) == 1 and q[p[21] // 4] == 2"),
                new Case(
                        PidDescriptor.class,
                        "p = os.pidfd_open(os.fork() or pause() or os._exit(4))",
                        "os.waitid(os.P_PIDFD, p, os.WEXITED).si_status == 4"),
                new Case(
                        FileWatcher.class,
                        "f = os.open('f', os.O_WRONLY | os.O_CREAT); i = libc.inotify_init(); libc.inotify_add_watch(i, b'f', 2)",
                        "os.write(f, b'a') and os.read(i, 99) == struct.pack('4i', 1, 2, 0, 0)"),
                new Case(
                        Segment.class,
                        "libc.shmat.restype = ctypes.c_char_p; m = libc.shmget(0, 9, 0o600); os.system(f'perl -e \"shmwrite({m}, q(ab), 0, 2)\"')",
                        "libc.shmat(m, None, 0) == b'ab'"),
                new Case(
                        SemaphoreSet.class,
                        "s = libc.semget(0, 1, 0o600); libc.semop(s, struct.pack('3h', 0, 5, 0), 1)",
                        "libc.semctl(s, 0, 12) == 5"),
                new Case(
                        MessageQueue.class,
                        "q, m = libc.msgget(0, 0o600), struct.pack('q2s', 7, b'ab'); libc.msgsnd(q, m, 2, 0)",
                        "libc.msgrcv(q, b := ctypes.create_string_buffer(10), 2, ctypes.c_long(7), 0o4000) == 2 and b.raw == m"),
                new Case(
                        JobImage.Fork.class,
                        "t = b'x' * (9 << 20); child = os.fork() or pause() or os._exit(t.count(b'x') >> 20)",
                        "os.waitpid(child, 0)[1] >> 8 == 9"));
    }

    /** A container's filter and the sysctl both refuse the call before the kernel reads its parameters. */
    private static boolean allowsRings() throws IOException {
        Path setting = Path.of("/proc/sys/kernel/io_uring_disabled");
        return Kernel.call(Nr.IO_URING_SETUP, 1, 0) == -Errno.EFAULT
                && (!Files.exists(setting) || Files.readAllLines(setting).equals(List.of("0")));
    }

    /** The streams of a caller need a node; JobStreamsTest has them. PartsTest has the connections between parts. */
    @Test
    void eachKindHasACase() {
        assertEquals(
                Set.of(FreedStream.class, RelayedStream.class, PartConnection.class),
                Stream.of(Holding.class, IpcObject.class)
                        .flatMap(kinds -> Stream.of(kinds.getPermittedSubclasses()))
                        .filter(kind -> cases().stream().noneMatch(one -> one.kind() == kind))
                        .collect(Collectors.toSet()));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void programKeepsItsState(Case state, @TempDir Path directory) throws IOException {
        assumeTrue(state.kind() != IdleRing.class || allowsRings(), "this machine forbids io_uring");
        try (HibernatedProgram program = new HibernatedProgram(directory, state.statements(), state.check())) {
            JobImage image = program.description();

            assertTrue(Stream.of(
                            image.openFiles().stream().map(OpenFile::content).toList(), image.systemV(), image.forks())
                    .flatMap(List::stream)
                    .anyMatch(state.kind()::isInstance));
            assertEquals("True", program.resume(UnaryOperator.identity()));
        }
    }

    private static UnaryOperator<byte[]> with(Record field) {
        byte[] added = NumberedCodec.encode(field);
        return bytes -> ByteBuffer.allocate(bytes.length + added.length)
                .put(bytes)
                .put(added)
                .array();
    }

    @Test
    void imageOfALaterFormatIsBuiltOnlyIfItsNewFieldIsOptional(@TempDir Path directory) throws IOException {
        try (HibernatedProgram program = new HibernatedProgram(directory, "pid = os.getpid()", "pid == os.getpid()")) {
            IOException refused = assertThrows(IOException.class, () -> program.resume(with(new RequiredField("new"))));

            assertEquals(
                    "the image needs field 99 of JobImage, which this release does not know; upgrade this node",
                    refused.getMessage());
            assertEquals("True", program.resume(with(new OptionalField("new"))));
        }
    }

    @Test
    void damagedImageIsRefusedAndNeverRuns(@TempDir Path directory) throws IOException {
        Random random = new Random(TestRun.seed());
        try (HibernatedProgram program = new HibernatedProgram(directory, "t = os.urandom(6 << 20)", "len(t) >> 20")) {
            byte[] whole = Files.readAllBytes(program.imageFile());
            for (int attempt = 0; attempt < 12; attempt++) {
                byte[] damaged =
                        Arrays.copyOf(whole, attempt % 4 == 0 ? 1 + random.nextInt(whole.length) : whole.length);
                damaged[random.nextInt(damaged.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
                Files.write(program.imageFile(), damaged);

                JobRefused refused = assertThrows(JobRefused.class, () -> program.resume(UnaryOperator.identity()));
                assertTrue(
                        refused.reason().text().startsWith("the image is damaged"),
                        refused.reason().text());
            }
            Files.write(program.imageFile(), whole);

            assertEquals("6", program.resume(UnaryOperator.identity()));
        }
    }

    @Test
    void damagedDescriptionIsDecodedOrRefusedWithLittleMemory(@TempDir Path directory) throws IOException {
        Random random = new Random(TestRun.seed());
        ThreadMXBean memory = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        JobImage image;
        try (HibernatedProgram program =
                new HibernatedProgram(directory, "kept = os.pipe(), os.openpty(), socket.socketpair()", "")) {
            image = program.description();
        }
        byte[] whole = NumberedCodec.encode(image);
        int refusals = 0;
        for (int attempt = 0; attempt < 3_000; attempt++) {
            byte[] damaged = whole.clone();
            random.ints(1 + random.nextInt(4), 0, whole.length - image.time().vdso().length)
                    .forEach(at -> damaged[at] = (byte) random.nextInt());
            long before = memory.getCurrentThreadAllocatedBytes();
            try {
                JobImage unusedImage = NumberedCodec.decode(JobImage.class, damaged);
            } catch (IOException refused) {
                refusals++;
            }
            assertTrue(memory.getCurrentThreadAllocatedBytes() - before < 8 << 20);
        }
        assertTrue(refusals > 0);
    }
}
