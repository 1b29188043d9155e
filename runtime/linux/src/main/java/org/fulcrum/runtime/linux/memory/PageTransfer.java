package org.fulcrum.runtime.linux.memory;

import static org.fulcrum.runtime.abi.SocketFlags.MSG_NOSIGNAL;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_WAITALL;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.LongConsumer;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Bandwidth;
import org.fulcrum.runtime.linux.trace.Injection;
import org.fulcrum.runtime.linux.trace.Injection.Step;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.ProtectionOverrides;
import org.fulcrum.runtime.platform.Vma;

/**
 * Transfers pages directly from process to process. The source process executes sendmsg(2), which reads its pages. The
 * target process executes recvmsg(2), which writes the pages to their final place. The bytes never pass through this
 * JVM. Confined to the tracer thread.
 */
public final class PageTransfer {
    /**
     * Max bytes per call. The limit lets the runtime report progress and notice a broken connection during a long
     * transfer.
     */
    private static final long CHUNK_BYTES = 16L << 20;

    /** Max number of iovecs per call (IOV_MAX). */
    private static final int MAX_VECTORS = 1024;

    private static final int VECTOR_BYTES = 16;
    private static final int HEADER_BYTES = 56;

    /** Max bytes per call if the bandwidth is limited. */
    static final long LIMITED_BYTES = 1 << 20;

    private final TracedProcess process;
    private final int fd;
    private final LongConsumer progress;

    /**
     * Prepares a transfer over a socket of the process.
     *
     * @param fd descriptor of the socket in the process
     * @param progress receives the number of bytes transferred so far
     */
    public PageTransfer(TracedProcess process, int fd, LongConsumer progress) {
        this.process = process;
        this.fd = fd;
        this.progress = progress;
    }

    /** Sends pages, including pages that the process itself may not read. */
    public void send(PageRuns runs) throws IOException {
        List<ProtectionOverrides.ProtectedRange> unreadable =
                ProtectionOverrides.of(Vma.READ, runs, process.mappings());
        protect(unreadable, Vma.READ);
        try {
            transfer(runs, Nr.SENDMSG, MSG_NOSIGNAL, "sending pages");
        } finally {
            protect(unreadable, 0);
        }
    }

    private void protect(List<ProtectionOverrides.ProtectedRange> ranges, int addedProtection) {
        process.batch(
                process.leader(),
                ranges.stream()
                        .map(o -> Step.of(
                                "mprotect", Nr.MPROTECT, o.start(), o.length(), o.protection() | addedProtection))
                        .toList());
    }

    /** Receives pages into their place in the process. */
    public void receive(PageRuns runs) throws IOException {
        transfer(runs, Nr.RECVMSG, MSG_WAITALL, "receiving pages");
    }

    private void transfer(PageRuns runs, int nr, int flags, String description) throws IOException {
        RemainingPages left = new RemainingPages(runs);
        Deque<PageRun> chunk = new ArrayDeque<>();
        long done = 0;
        while (!left.isEmpty() || !chunk.isEmpty()) {
            if (chunk.isEmpty()) {
                takeChunk(left, nr == Nr.SENDMSG && Bandwidth.OF_NODE.isLimited(), chunk);
            }
            Injection.Payload payload = process.injection().new Payload();
            long header = addMessage(chunk, payload);
            payload.write();
            // SIGCONT interrupts a call of a traced process, even if the signal is blocked.
            long result =
                    process.batch(process.leader(), List.of(Step.tolerant(description, nr, fd, header, flags)))[0];
            if (result == 0 || result < 0 && result != -Errno.EINTR) {
                throw new IOException(
                        description + " of process " + process.leader() + ": the stream ended after " + done + " of "
                                + runs.bytes() + " bytes" + (result == 0 ? "" : ": " + Errno.name((int) -result)));
            }
            removeBytes(chunk, Math.max(0, result));
            done += Math.max(0, result);
            progress.accept(done);
        }
    }

    private static void takeChunk(RemainingPages left, boolean isLimited, Deque<PageRun> chunk) {
        long maxBytes = isLimited ? LIMITED_BYTES : CHUNK_BYTES;
        long bytes = 0;
        while (!left.isEmpty() && chunk.size() < MAX_VECTORS && bytes < maxBytes) {
            chunk.add(left.take(maxBytes - bytes));
            bytes += chunk.getLast().length();
        }
        if (isLimited) {
            Bandwidth.OF_NODE.await(bytes);
        }
    }

    private static void removeBytes(Deque<PageRun> chunk, long bytes) {
        for (long rest = bytes; rest > 0; ) {
            PageRun first = chunk.removeFirst();
            if (rest < first.length()) {
                chunk.addFirst(new PageRun(first.start() + rest, first.end()));
            }
            rest -= first.length();
        }
    }

    /** Adds the message for one call to the payload, and returns its address. */
    private static long addMessage(Deque<PageRun> chunk, Injection.Payload payload) {
        ByteBuffer vectors = ByteBuffer.allocate(chunk.size() * VECTOR_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        chunk.forEach(run -> vectors.putLong(run.start()).putLong(run.length()));
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        header.putLong(16, payload.add(vectors.array())).putLong(24, chunk.size());
        return payload.add(header.array());
    }
}
