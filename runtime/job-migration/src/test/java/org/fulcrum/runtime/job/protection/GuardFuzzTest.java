package org.fulcrum.runtime.job.protection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.zip.Adler32;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.testing.Sanitized;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Gives the guard odd paths, and the rollback forged logs, because the job's user controls both. The property
 * {@code fulcrum.test.rounds} sets the number of seeds.
 */
@Sanitized
@Tag("lab")
@Timeout(300)
class GuardFuzzTest {
    private static final int FIRST_LINE_BYTES = 15;
    private static final int HEAD_BYTES = 56;
    private static final long[] ODD_NUMBERS = {0, 1, -1, 4096, 1L << 31, Long.MAX_VALUE, Long.MIN_VALUE};

    static LongStream seeds() {
        int rounds = Integer.getInteger("fulcrum.test.rounds", TestRun.quickOrFull(2, 20));
        return new Random(TestRun.seed()).longs(rounds, 0, Integer.MAX_VALUE);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void changesThroughOddPathsAreUndone(long seed, @TempDir Path base) throws IOException {
        try (GuardedProgram program = new GuardedProgram(base, base)) {
            program.run("import odd_paths; odd_paths.run(" + seed + ", 1000)");
            SortedMap<String, String> expected = program.tree();
            long log = program.checkpoint();
            program.run("odd_paths.run(" + (seed + 1) + ", 2000)");
            program.crash();
            assertEquals(new Guard.State(true, ""), program.guard.state());
            assertNotEquals(expected, program.tree());

            program.rollBack(log);

            assertEquals(expected, program.tree());
        }
    }

    /** Together, the texts of the links are longer than any path that a program can pass. */
    @Test
    void changeThroughLongLinksIsUndone(@TempDir Path base) throws IOException {
        try (GuardedProgram program = new GuardedProgram(base, base)) {
            program.run("os.mkdir('0'); [os.symlink(f'{i}' + '/.' * 2000, f'{i + 1}') for i in range(30)]");
            SortedMap<String, String> expected = program.tree();
            long log = program.checkpoint();
            program.run("[open(f'30/{i}', 'w').close() for i in range(100)]");
            program.crash();

            program.rollBack(log);

            assertEquals(expected, program.tree());
        }
    }

    @Test
    void failedCallBelowARemovedFileKeepsTheCheckpoint(@TempDir Path base) throws IOException {
        try (GuardedProgram program = new GuardedProgram(base, base)) {
            program.run("open('file', 'w').close(); fd = os.open('file', os.O_RDONLY); import ctypes");
            program.checkpoint();

            program.run("os.unlink('file'); assert ctypes.CDLL(None).mkdirat(fd, b'below', 0o755) == -1");

            assertEquals(new Guard.State(true, ""), program.guard.state());
        }
    }

    /** The rollback runs as the user, so it may obey a forged record. But it must end, and with a clear error. */
    @ParameterizedTest
    @MethodSource("seeds")
    void forgedLogIsAppliedOrRefused(long seed, @TempDir Path base) throws IOException {
        Random random = new Random(seed);
        try (GuardedProgram program = new GuardedProgram(base, base)) {
            program.run("changes.run(" + seed + ", 200)");
            long log = program.checkpoint();
            program.run("changes.run(" + (seed + 1) + ", 200)");
            program.crash();
            forge(program, log, record -> random.nextInt(20) == 0 ? damage(record, program.work, random) : record);

            try {
                program.rollBack(log);
            } catch (JobRefused | KernelException refused) {
                assertTrue(String.valueOf(refused.getMessage()).contains(base.toString()), refused::toString);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "/dev/null\0x"})
    void recordWithAnInvalidPathIsRefused(String path, @TempDir Path base) throws IOException {
        try (GuardedProgram program = new GuardedProgram(base, base)) {
            long log = program.checkpoint();
            program.run("open('file', 'w').close()");
            program.crash();
            forge(program, log, record -> with(record, record.kind(), path, record.number(), record.data()));

            JobRefused refusal = assertThrows(JobRefused.class, () -> program.rollBack(log));

            assertTrue(String.valueOf(refusal.getMessage()).contains("is damaged"), refusal::toString);
        }
    }

    /** Changes one field. Absolute paths stay below the working directory, also if a record had none of its own. */
    private static UndoRecord damage(UndoRecord record, Path work, Random random) {
        List<String> paths =
                List.of("a", "\0", work + "/a/", work + "//", work + "/a/.", work + "/" + "x".repeat(3000));
        String path = paths.get(random.nextInt(paths.size()));
        UndoRecord.Kind[] kinds = UndoRecord.Kind.values();
        long number = ODD_NUMBERS[random.nextInt(ODD_NUMBERS.length)];
        byte[] noise = new byte[random.nextInt(70)];
        random.nextBytes(noise);
        byte[] data = random.nextBoolean() ? path.getBytes(StandardCharsets.ISO_8859_1) : noise;
        String ownPath = record.kind() == UndoRecord.Kind.SETTLED ? work + "/a" : record.path();
        return switch (random.nextInt(4)) {
            case 0 -> with(record, kinds[random.nextInt(kinds.length)], ownPath, record.number(), record.data());
            case 1 -> with(record, record.kind(), path, record.number(), record.data());
            case 2 -> with(record, record.kind(), record.path(), number, record.data());
            default -> with(record, record.kind(), record.path(), record.number(), data);
        };
    }

    private static UndoRecord with(UndoRecord old, UndoRecord.Kind kind, String path, long number, byte[] data) {
        return new UndoRecord(0, kind, path, old.mode(), old.inode(), number, old.modifiedNanos(), old.serial(), data);
    }

    /** Rewrites a log with valid checksums. */
    private static void forge(GuardedProgram program, long log, UnaryOperator<UndoRecord> change) throws IOException {
        Path file = program.store.resolve("undo/" + log);
        List<UndoRecord> records = new ArrayList<>();
        try (UndoLog reader = new UndoLog(program.agent, file.toString())) {
            reader.forEach(record -> records.add(change.apply(record)));
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(Files.readAllBytes(file), 0, FIRST_LINE_BYTES);
        records.forEach(record -> bytes.writeBytes(encode(record)));
        Files.write(file, bytes.toByteArray());
    }

    private static byte[] encode(UndoRecord record) {
        ByteBuffer bytes = ByteBuffer.allocate(HEAD_BYTES + record.path().length() + record.data().length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(0)
                .putInt(List.of(UndoRecord.Kind.values()).indexOf(record.kind()) + 1)
                .putInt(record.path().length())
                .putInt(record.data().length)
                .putLong(record.mode())
                .putLong(record.inode())
                .putLong(record.number())
                .putLong(record.modifiedNanos())
                .putLong(record.serial())
                .put(record.path().getBytes(StandardCharsets.ISO_8859_1))
                .put(record.data());
        Adler32 checksum = new Adler32();
        checksum.update(bytes.array(), Integer.BYTES, bytes.capacity() - Integer.BYTES);
        return bytes.putInt(0, (int) checksum.getValue()).array();
    }
}
