package org.fulcrum.runtime.job.protection;

import static org.fulcrum.runtime.abi.OpenFlags.O_NOFOLLOW;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.abi.OpenFlags.PATH_MAX;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.zip.Adler32;
import java.util.zip.Checksum;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/** Reads an undo log. Keeps only the positions of its records in memory. */
final class UndoLog implements AutoCloseable {
    private static final String FIRST_LINE = "fulcrum-undo 4\n";
    private static final String FIRST_LINE_OF_VERSION_3 = "fulcrum-undo 3\n";
    private static final String FIRST_LINE_OF_VERSION_2 = "fulcrum-undo 2\n";
    private static final String FIRST_LINE_OF_VERSION_1 = "fulcrum-undo 1\n";
    private static final int HEAD_BYTES = 56;
    private static final int HEAD_BYTES_OF_VERSION_1 = 48;
    private static final int MAX_CHANGES = 16 << 20;
    private static final int MAX_DATA_BYTES = 64 << 10;
    private static final List<UndoRecord.Kind> KINDS = List.of(UndoRecord.Kind.values());

    private final String path;
    private final int fd;
    private final NativeMemory buffer = new NativeMemory(HEAD_BYTES + PATH_MAX + MAX_DATA_BYTES);

    private final int headBytes;

    interface Reader {
        void accept(UndoRecord record) throws IOException;
    }

    UndoLog(UserAgent agent, String path) throws JobRefused {
        this.path = path;
        fd = agent.open(path, O_NOFOLLOW | O_NONBLOCK);
        try {
            String first = new String(read(0, FIRST_LINE.length()), StandardCharsets.ISO_8859_1);
            headBytes = FIRST_LINE_OF_VERSION_1.startsWith(first) ? HEAD_BYTES_OF_VERSION_1 : HEAD_BYTES;
            if (headBytes == HEAD_BYTES
                    && !FIRST_LINE.startsWith(first)
                    && !FIRST_LINE_OF_VERSION_3.startsWith(first)
                    && !FIRST_LINE_OF_VERSION_2.startsWith(first)
                    && first.charAt(0) != 0) {
                throw new JobRefused(
                        Obstacle.STORAGE, path + " is damaged, or has a version that this release cannot read");
            }
        } catch (JobRefused | RuntimeException e) {
            Descriptors.close(fd);
            throw e;
        }
    }

    /** Reads all records. The crash may have cut off the last records, whose calls have never run. */
    void forEach(Reader reader) throws IOException {
        long position = FIRST_LINE.length();
        int changes = 0;
        for (Optional<UndoRecord> next = at(position); next.isPresent(); next = at(position)) {
            if (next.get().isChange() && ++changes > MAX_CHANGES) {
                throw new JobRefused(Obstacle.STORAGE, path + " has more than " + MAX_CHANGES + " changes");
            }
            reader.accept(next.get());
            position += headBytes + next.get().path().length() + next.get().data().length;
        }
    }

    /** Returns the positions of the records that a rollback must undo. */
    long[] positions() throws IOException {
        LongStream.Builder positions = LongStream.builder();
        forEach(record -> {
            if (record.isChange()) {
                positions.add(record.position());
            }
        });
        return positions.build().toArray();
    }

    /** Returns the record at a position; empty if it is incomplete. */
    Optional<UndoRecord> at(long position) throws JobRefused {
        ByteBuffer head = ByteBuffer.wrap(Arrays.copyOf(read(position, headBytes), HEAD_BYTES))
                .order(ByteOrder.LITTLE_ENDIAN);
        int checksum = head.getInt();
        int kind = head.getInt();
        int pathBytes = head.getInt();
        int dataBytes = head.getInt();
        if (kind < 1
                || kind > KINDS.size()
                || pathBytes < 1
                || pathBytes > PATH_MAX
                || dataBytes < 0
                || dataBytes > MAX_DATA_BYTES) {
            return Optional.empty();
        }
        byte[] rest = read(position + headBytes, pathBytes + dataBytes);
        Checksum found = new Adler32();
        found.update(head.array(), Integer.BYTES, headBytes - Integer.BYTES);
        found.update(rest);
        if (rest.length < pathBytes + dataBytes || (int) found.getValue() != checksum) {
            return Optional.empty();
        }
        UndoRecord record = new UndoRecord(
                position,
                KINDS.get(kind - 1),
                new String(rest, 0, pathBytes, StandardCharsets.ISO_8859_1),
                (int) head.getLong(),
                head.getLong(),
                head.getLong(),
                head.getLong(),
                head.getLong(),
                Arrays.copyOfRange(rest, pathBytes, rest.length));
        if (!record.hasValidPaths()) {
            throw new JobRefused(
                    Obstacle.STORAGE, path + " is damaged: invalid path in the record at byte " + position);
        }
        return Optional.of(record);
    }

    private byte[] read(long position, int bytes) {
        return buffer.get(0, (int)
                Kernel.check(Kernel.call(Nr.PREAD64, fd, buffer.address(), bytes, position), "reading " + path));
    }

    @Override
    public void close() {
        Descriptors.close(fd);
    }
}
