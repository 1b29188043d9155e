package org.fulcrum.postal.mailbox;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The counters of an MPI rank, which it keeps in its mailbox (postal/README.md, "Counters of a rank").
 *
 * @param job address of rank 0
 * @param size number of ranks in the job
 * @param pollingNanos CPU time of polls that have found nothing
 * @param waitingNanos elapsed time of such polls
 * @param sendingNanos elapsed time in which data waited to leave the rank
 * @param traffic what the rank has sent, by the rank of the receiver
 */
public record RankCounters(
        Address job,
        int rank,
        int size,
        long pollingNanos,
        long waitingNanos,
        long sendingNanos,
        Map<Integer, Traffic> traffic) {
    private static final int PROFILE_AT = 768;
    private static final int PROFILE_BYTES = 120;
    private static final int TRAFFIC_AT = 104;

    /** What a rank has sent to one other rank. */
    public record Traffic(long messages, long bytes) {
        /** The traffic before the first message. */
        public static final Traffic NONE = new Traffic(0, 0);
    }

    /** Copies the map. */
    public RankCounters {
        traffic = Map.copyOf(traffic);
    }

    /**
     * Reads the counters from a mailbox file. Returns empty if the owner is no rank, or has written invalid values. The
     * owner can truncate the file, which would break a read from a mapping.
     */
    public static Optional<RankCounters> read(FileChannel mailbox) throws IOException {
        ByteBuffer profile = readAt(mailbox, PROFILE_AT, PROFILE_BYTES);
        byte[] address = new byte[Address.BYTES];
        profile.get(address);
        Optional<Address> job = Address.decode(address);
        int rank = profile.getInt();
        int size = profile.getInt();
        long polling = profile.getLong();
        long waiting = profile.getLong();
        long sending = profile.getLong();
        int peers = profile.getInt();
        if (job.isEmpty() || rank < 0 || rank >= size || peers < 0 || peers > MailboxMemory.SLOTS) {
            return Optional.empty();
        }
        return Optional.of(
                new RankCounters(job.get(), rank, size, polling, waiting, sending, readTraffic(mailbox, peers)));
    }

    private static Map<Integer, Traffic> readTraffic(FileChannel mailbox, int peers) throws IOException {
        int slotBytes = (int) Slots.SLOT_BYTES;
        ByteBuffer slots = readAt(mailbox, MailboxMemory.OUTGOING_AT, peers * slotBytes);
        Map<Integer, Traffic> traffic = new HashMap<>();
        for (int at = TRAFFIC_AT; at < slots.limit(); at += slotBytes) {
            traffic.put(slots.getInt(at), new Traffic(slots.getLong(at + 8), slots.getLong(at + 16)));
        }
        return traffic;
    }

    /** Bytes behind the end of the file stay zero. */
    private static ByteBuffer readAt(FileChannel file, long at, int bytes) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
        int unusedCount = file.read(buffer, at);
        return buffer.clear();
    }

    /** Returns the number of bytes that the rank has sent. */
    public long sentBytes() {
        return traffic.values().stream().mapToLong(Traffic::bytes).sum();
    }
}
