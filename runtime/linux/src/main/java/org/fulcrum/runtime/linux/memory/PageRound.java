package org.fulcrum.runtime.linux.memory;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.ref.Reference;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.postal.codec.FrameWriter;
import org.fulcrum.runtime.linux.net.StreamSocket;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.PageRuns;

/**
 * The header of one round on a connection for pages. The content of its ranges follows the header directly. A later
 * round may send a page again.
 *
 * <p>The header has the length of its other fields (int), whether the round is the last (boolean), and the ranges
 * (bytes). A connection carries at most 64 rounds.
 *
 * @param ranges the pages of the round, in the order of their transfer
 * @param isLast whether no further round follows
 */
public record PageRound(PageRuns ranges, boolean isLast) {
    /** Max number of rounds on one connection. */
    static final int MAX_ROUNDS = 64;

    private static final int MAX_HEADER_BYTES = 256 << 20;
    private static final int PART_BYTES = 64 << 10;

    /** Provides the headers of the rounds of one connection. */
    public interface Headers {
        /** Waits for the next header. */
        PageRound next() throws IOException;
    }

    /** Receives the content of one round. */
    interface ContentReceiver {
        void receive(PageRuns ranges) throws IOException;
    }

    /** Sends this header. */
    void write(StreamSocket socket) throws IOException {
        byte[] fields = new FrameWriter(MAX_HEADER_BYTES)
                .putBoolean(isLast)
                .putBytes(ranges.encoded())
                .payload();
        NativeMemory header = new NativeMemory((long) Integer.BYTES + fields.length);
        try {
            header.putInt(0, fields.length);
            header.put(Integer.BYTES, fields, 0, fields.length);
            socket.write(header.address(), (long) Integer.BYTES + fields.length);
        } finally {
            Reference.reachabilityFence(header);
        }
    }

    /** Receives a header. Reads no byte beyond its end, because the process itself reads the pages. */
    public static PageRound read(StreamSocket socket) throws IOException {
        int length = readBytes(socket, Integer.BYTES).int32();
        if (length <= 0 || length > MAX_HEADER_BYTES) {
            throw new IOException("the header of a round of pages has the invalid length " + length);
        }
        FrameReader fields = readBytes(socket, length);
        boolean isLast = fields.bool();
        try {
            return new PageRound(PageRuns.decode(fields.bytes(MAX_HEADER_BYTES)), isLast);
        } catch (IllegalArgumentException e) {
            throw new IOException("a round of pages has an invalid table: " + e.getMessage(), e);
        }
    }

    /** Allocates memory only for bytes that have arrived. */
    private static FrameReader readBytes(StreamSocket socket, int length) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        NativeMemory part = new NativeMemory(Math.min(length, PART_BYTES));
        while (bytes.size() < length) {
            int count = Math.min(length - bytes.size(), PART_BYTES);
            socket.readFully(part.address(), count);
            bytes.writeBytes(part.get(0, count));
        }
        return new FrameReader(bytes.toByteArray());
    }

    /**
     * Receives rounds up to the last one. Together they must contain all announced pages and no others, because only
     * these pages have been admitted and made writable.
     */
    static void receiveAll(PageRuns announced, Headers headers, ContentReceiver content) throws IOException {
        PageRuns received = PageRuns.NONE;
        for (int count = 0; count < MAX_ROUNDS; count++) {
            PageRound round = headers.next();
            if (round.ranges.bytes() > announced.bytes() || !announced.containsAll(round.ranges)) {
                throw new IOException("a round contains pages that the image does not list");
            }
            content.receive(round.ranges);
            received = count == 0 ? round.ranges : received.union(round.ranges);
            if (round.isLast) {
                if (!received.containsAll(announced)) {
                    throw new IOException("the rounds lack pages that the image lists");
                }
                return;
            }
        }
        throw new IOException("the pages came in more than " + MAX_ROUNDS + " rounds");
    }
}
