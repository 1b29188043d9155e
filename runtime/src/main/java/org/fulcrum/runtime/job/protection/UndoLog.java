package org.fulcrum.runtime.job.protection;

import static org.fulcrum.runtime.abi.OpenFlags.O_NOFOLLOW;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.abi.OpenFlags.PATH_MAX;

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
    private static final byte[] FIRST_LINE = "fulcrum-undo 1\n".getBytes(StandardCharsets.US_ASCII);
    private static final int HEAD_BYTES = 48;
    private static final int MAX_DATA_BYTES = 64 << 10;
    private static final List<UndoRecord.Kind> KINDS = List.of(UndoRecord.Kind.values());

    private final String path;
    private final int fd;
    private final NativeMemory buffer = new NativeMemory(HEAD_BYTES + PATH_MAX + MAX_DATA_BYTES);

    UndoLog(UserAgent agent, String path) {
        this.path = path;
        fd = agent.open(path, O_NOFOLLOW | O_NONBLOCK);
    }

    /**
     * Returns the positions of all records. The crash may have cut off the last records, whose calls have never run.
     */
    long[] positions() throws JobRefused {
        LongStream.Builder positions = LongStream.builder();
        byte[] first = read(0, FIRST_LINE.length);
        if (first.length > 0 && first[0] != 0 && !Arrays.equals(first, 0, first.length, FIRST_LINE, 0, first.length)) {
            throw new JobRefused(
                    Obstacle.STORAGE, path + " is damaged, or has a version that this release cannot read");
        }
        long position = FIRST_LINE.length;
        for (Optional<UndoRecord> next = at(position); next.isPresent(); next = at(position)) {
            positions.add(position);
            position += HEAD_BYTES + next.get().path().length() + next.get().data().length;
        }
        return positions.build().toArray();
    }

    /** Returns the record at a position; empty if it is incomplete. */
    Optional<UndoRecord> at(long position) {
        ByteBuffer head = ByteBuffer.wrap(Arrays.copyOf(read(position, HEAD_BYTES), HEAD_BYTES))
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
        byte[] rest = read(position + HEAD_BYTES, pathBytes + dataBytes);
        Checksum found = new Adler32();
        found.update(head.array(), Integer.BYTES, HEAD_BYTES - Integer.BYTES);
        found.update(rest);
        if (rest.length < pathBytes + dataBytes || (int) found.getValue() != checksum) {
            return Optional.empty();
        }
        return Optional.of(new UndoRecord(
                position,
                KINDS.get(kind - 1),
                new String(rest, 0, pathBytes, StandardCharsets.ISO_8859_1),
                (int) head.getLong(),
                head.getLong(),
                head.getLong(),
                head.getLong(),
                Arrays.copyOfRange(rest, pathBytes, rest.length)));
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
