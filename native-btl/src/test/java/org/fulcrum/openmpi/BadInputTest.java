package org.fulcrum.openmpi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.fulcrum.openmpi.Mpirun.Run;
import org.fulcrum.testing.SecondTier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs two ranks that send messages by DiCOM. In the middle of the job, one rank is stopped or killed, or its mailbox
 * is overwritten.
 */
@Timeout(180)
class BadInputTest {
    private static final Path FLOODS = Path.of("src/test/c/floods.c").toAbsolutePath();
    private static final long POLL_INTERVAL_NANOS = 1_000_000;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);
    /** Processor time that the sender must spend while it waits for the stopped receiver. */
    private static final Duration MIN_WAITING_TIME = Duration.ofSeconds(1);
    /** Number of sent bytes after which a job is in the middle of its work. */
    private static final long MIN_SENT_BYTES = 1_000_000;

    /** File for which the sender waits after half of its messages. So no job ends before the test stops a rank. */
    private static final String GO = "go";

    private static final String MANY_MESSAGES = "1500000";
    private static final String ENDLESS_MESSAGES = "1000000000";

    @TempDir
    Path directory = Path.of("");

    private @Nullable Mpirun mpirun;
    private @Nullable Process job;

    @BeforeEach
    void compile() throws Exception {
        mpirun = new Mpirun(directory);
        Files.createDirectory(mailboxDirectory());
        Run compiled =
                mpirun().execute(List.of("mpicc", "-Wall", "-Wextra", "-Werror", "-o", "floods", FLOODS.toString()));
        assertEquals(0, compiled.status(), compiled::toString);
    }

    @AfterEach
    void stop() throws Exception {
        if (job != null) {
            job.destroy(); // mpirun ends its ranks
        }
        mpirun().close();
    }

    @SecondTier
    @Test
    void senderWaitsWhileReceiverIsStopped() throws Exception {
        RankMailbox receiver = startJob(MANY_MESSAGES);
        stopReceiverUntilRingIsFull(receiver);
        ProcessHandle sender = sender(receiver);
        Duration expectedTime = processorTime(sender).plus(MIN_WAITING_TIME);
        await(() -> processorTime(sender).compareTo(expectedTime) > 0);
        signal("CONT", receiver);
        Run run = mpirun().awaitEnd(job());
        assertEquals("0 wrong\n", run.output(), run::toString);
        assertEquals(0, run.status(), run::toString);
    }

    @Test
    void invalidRecordsEndTheJob() throws Exception {
        RankMailbox receiver = startJob(ENDLESS_MESSAGES);
        stopReceiverUntilRingIsFull(receiver);
        receiver.overwriteRecords();
        signal("CONT", receiver);
        assertJobFailsWith("another rank has written invalid data to the mailbox of this rank");
    }

    /** Either rank can detect the invalid counter first. So only the common beginning of their errors is checked. */
    @SecondTier
    @Test
    void invalidCounterEndsTheJob() throws Exception {
        startJob(ENDLESS_MESSAGES).overwriteTail();
        assertJobFailsWith("btl:dicom: ");
    }

    @Test
    void killedRankEndsTheJob() throws Exception {
        signal("KILL", startJob(ENDLESS_MESSAGES));
        assertJobFailsWith("exited on signal 9");
    }

    private void assertJobFailsWith(String text) throws Exception {
        Run run = mpirun().awaitEnd(job());
        assertNotEquals(0, run.status());
        assertTrue(run.errors().replace('\n', ' ').contains(text), run::toString);
    }

    /** Starts a job and waits until it is in the middle of its work. Returns the mailbox of the receiver. */
    private RankMailbox startJob(String messages) throws Exception {
        job = mpirun().begin(Stream.concat(
                        Stream.of("--oversubscribe", "--mca", "pml", "ob1", "--mca", "btl", "dicom,self"),
                        Stream.of(
                                "-x",
                                "FULCRUM_HOME_NODE=here",
                                "-x",
                                "FULCRUM_MAILBOXES=" + mailboxDirectory(),
                                "-n",
                                "2",
                                "./floods",
                                messages,
                                "1000"))
                .toArray(String[]::new));
        await(() -> mailboxes().anyMatch(mailbox -> mailbox.sentBytes() > MIN_SENT_BYTES));
        return mailboxes().max(Comparator.comparingLong(RankMailbox::sentBytes)).orElseThrow();
    }

    private Stream<RankMailbox> mailboxes() {
        try (Stream<Path> files = Files.list(mailboxDirectory())) {
            // A rank creates an empty file and then sets its size. Mapping the empty file could change this size.
            return files.filter(file -> file.toFile().length() > 0).map(RankMailbox::new).toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops the receiver, lets the sender continue, and waits until the ring of the receiver is full. */
    private void stopReceiverUntilRingIsFull(RankMailbox receiver) throws Exception {
        signal("STOP", receiver);
        Files.createFile(directory.resolve(GO));
        await(receiver::isFull);
    }

    private ProcessHandle sender(RankMailbox receiver) {
        return mailboxes()
                .filter(mailbox -> mailbox.pid() != receiver.pid())
                .map(mailbox -> ProcessHandle.of(mailbox.pid()).orElseThrow())
                .findAny()
                .orElseThrow();
    }

    private static Duration processorTime(ProcessHandle process) {
        return process.info().totalCpuDuration().orElseThrow();
    }

    private static void signal(String name, RankMailbox rank) throws Exception {
        Process kill = new ProcessBuilder("kill", "-" + name, Long.toString(rank.pid())).start();
        assertEquals(0, kill.waitFor());
    }

    private static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() < deadline);
            LockSupport.parkNanos(POLL_INTERVAL_NANOS);
        }
    }

    private Path mailboxDirectory() {
        return directory.resolve("boxes");
    }

    private Mpirun mpirun() {
        return Objects.requireNonNull(mpirun);
    }

    private Process job() {
        return Objects.requireNonNull(job);
    }
}
