package org.fulcrum.runtime.linux.memory;

import static org.fulcrum.runtime.abi.SocketFlags.MSG_NOSIGNAL;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_WAITALL;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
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
    private static final int CALLS_PER_BATCH = 4;

    /** Max bytes per batch if the bandwidth is limited. */
    private static final long LIMITED_BYTES = 1 << 20;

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
        long done = 0;
        while (!left.isEmpty()) {
            Injection.Payload payload = process.injection().new Payload();
            List<Step> steps = new ArrayList<>();
            List<Long> expected = new ArrayList<>();
            boolean isLimited = nr == Nr.SENDMSG && Bandwidth.OF_NODE.isLimited();
            while (!left.isEmpty() && steps.size() < (isLimited ? 1 : CALLS_PER_BATCH)) {
                long header = addMessage(left, isLimited ? LIMITED_BYTES : CHUNK_BYTES, payload, expected);
                steps.add(Step.of(description, nr, fd, header, flags));
            }
            if (isLimited) {
                Bandwidth.OF_NODE.await(expected.getFirst());
            }
            payload.write();
            long[] results = process.batch(process.leader(), steps);
            for (int i = 0; i < results.length; i++) {
                if (results[i] != expected.get(i)) {
                    throw new IOException(description + " of process " + process.leader() + ": the stream ended after "
                            + (done + results[i]) + " of " + runs.bytes() + " bytes");
                }
                done += results[i];
            }
            progress.accept(done);
        }
    }

    /** Adds the message for one call to the payload, and its size to {@code sizes}. Returns the message's address. */
    private static long addMessage(RemainingPages left, long maxBytes, Injection.Payload payload, List<Long> sizes) {
        ByteBuffer vectors = ByteBuffer.allocate(MAX_VECTORS * VECTOR_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        long total = 0;
        int count = 0;
        while (!left.isEmpty() && count < MAX_VECTORS && total < maxBytes) {
            PageRun run = left.take(maxBytes - total);
            vectors.putLong(run.start()).putLong(run.length());
            total += run.length();
            count++;
        }
        byte[] used = new byte[count * VECTOR_BYTES];
        vectors.get(0, used);
        long at = payload.add(used);
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        header.putLong(16, at).putLong(24, count);
        sizes.add(total);
        return payload.add(header.array());
    }
}
