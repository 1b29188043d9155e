package org.fulcrum.postal.mailbox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RankCountersTest {
    private static final Address JOB = new Address("n1", 7, 9);

    private static ByteBuffer mailbox(int rank, int size, int peers) {
        ByteBuffer bytes = ByteBuffer.allocate(528_384 + 256).order(ByteOrder.LITTLE_ENDIAN);
        bytes.put(768, JOB.encode()).putInt(848, rank).putInt(852, size);
        bytes.putLong(856, 10).putLong(864, 20).putLong(872, 30).putInt(880, peers);
        bytes.putInt(528_384 + 104, 3).putLong(528_384 + 112, 5).putLong(528_384 + 120, 500);
        return bytes.putInt(528_384 + 232, 0).putLong(528_384 + 240, 1).putLong(528_384 + 248, 8);
    }

    private static Optional<RankCounters> read(Path directory, byte[] bytes) throws IOException {
        try (FileChannel file = FileChannel.open(Files.write(directory.resolve("mailbox"), bytes))) {
            return RankCounters.read(file);
        }
    }

    @Test
    void countersAreAtTheirDocumentedPlaces(@TempDir Path directory) throws IOException {
        var traffic = Map.of(3, new RankCounters.Traffic(5, 500), 0, new RankCounters.Traffic(1, 8));
        assertEquals(
                Optional.of(new RankCounters(JOB, 1, 4, 10, 20, 30, traffic)),
                read(directory, mailbox(1, 4, 2).array()));
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 0", "4, 4, 0", "-1, 4, 0", "1, 4, -1", "1, 4, 4097"})
    void mailboxWithoutValidCountersIsNoRank(int rank, int size, int peers, @TempDir Path directory)
            throws IOException {
        assertEquals(
                Optional.empty(), read(directory, mailbox(rank, size, peers).array()));
    }

    @Test
    void truncatedMailboxIsNoRank(@TempDir Path directory) throws IOException {
        assertEquals(Optional.empty(), read(directory, new byte[0]));
    }
}
