package org.fulcrum.runtime.linux.memory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.fulcrum.runtime.linux.net.StreamSocket;
import org.fulcrum.runtime.linux.sys.Bandwidth;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.linux.trace.TraceeDescriptors;
import org.fulcrum.runtime.linux.trace.Tracer;
import org.fulcrum.runtime.platform.PageRuns;

/**
 * Runs a page transfer on a tracer thread. Gives the process a copy of the socket, and closes the copy even after a
 * failure.
 */
public final class PageTransferRunner {
    /** Timeout for a peer that neither sends nor receives, in milliseconds. The program is stopped during this time. */
    static final int STALL_MILLIS = 15_000;

    /** Whether the process sends or receives. */
    private enum Direction {
        SEND,
        RECEIVE
    }

    private PageTransferRunner() {}

    /** Sends one round: its header, and then its pages. */
    public static void send(
            Tracer tracer, TracedProcess process, StreamSocket socket, PageRound round, LongConsumer progress)
            throws IOException {
        setTimeouts(socket);
        round.write(socket);
        run(tracer, process, socket, Direction.SEND, round.ranges(), progress);
    }

    /** Receives all rounds into the memory of a layout. {@code progress} receives the bytes of all rounds so far. */
    public static void receive(
            Tracer tracer,
            TracedProcess process,
            StreamSocket socket,
            PageRound.Headers headers,
            MemoryLayout layout,
            LongConsumer progress)
            throws IOException {
        setTimeouts(socket);
        AtomicLong totalBytes = new AtomicLong();
        PageRound.receiveAll(layout.announcedPages(), headers, ranges -> {
            long earlierBytes = totalBytes.getAndAdd(ranges.bytes());
            PageRuns destination = tracer.call(() -> layout.destination(ranges));
            run(tracer, process, socket, Direction.RECEIVE, destination, done -> progress.accept(earlierBytes + done));
        });
    }

    /** Sends the only round of a process from the memory of the runtime, and frees that memory. */
    public static void send(StreamSocket socket, PageRuns pages, NativeMemory packed) throws IOException {
        setTimeouts(socket);
        new PageRound(pages, true).write(socket);
        try {
            for (long done = 0; done < pages.bytes(); done += PageTransfer.LIMITED_BYTES) {
                long bytes = Math.min(PageTransfer.LIMITED_BYTES, pages.bytes() - done);
                Bandwidth.OF_NODE.await(bytes);
                socket.write(packed.at(done), bytes);
            }
        } finally {
            packed.discard();
        }
    }

    /** Receives the only round of a process into the memory of the runtime. */
    public static void receive(StreamSocket socket, PageRuns announced, NativeMemory packed) throws IOException {
        setTimeouts(socket);
        if (!PageRound.read(socket).equals(new PageRound(announced, true))) {
            throw new IOException("a round has other pages than the image lists");
        }
        socket.readFully(packed.address(), Math.toIntExact(announced.bytes()));
    }

    private static void setTimeouts(StreamSocket socket) throws IOException {
        socket.timeout(STALL_MILLIS);
        socket.peerTimeout(STALL_MILLIS);
    }

    private static void run(
            Tracer tracer,
            TracedProcess process,
            StreamSocket socket,
            Direction direction,
            PageRuns runs,
            LongConsumer progress)
            throws IOException {
        PageRelay.Transfer transfer =
                processEnd -> runInProcess(tracer, process, processEnd, direction, runs, progress);
        if (socket.isEncrypted()) {
            PageRelay.run(socket, direction == Direction.SEND, runs.bytes(), transfer);
        } else {
            transfer.run(socket);
        }
    }

    private static void runInProcess(
            Tracer tracer,
            TracedProcess process,
            StreamSocket socket,
            Direction direction,
            PageRuns runs,
            LongConsumer progress)
            throws IOException {
        try {
            tracer.run(() -> {
                new ProtectionKeys(process).allowFullAccess();
                TraceeDescriptors descriptors = process.descriptors();
                int fd = descriptors.give(socket.fd());
                try {
                    PageTransfer transfer = new PageTransfer(process, fd, progress);
                    switch (direction) {
                        case SEND -> transfer.send(runs);
                        case RECEIVE -> transfer.receive(runs);
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                } finally {
                    descriptors.close(fd);
                }
            });
        } catch (UncheckedIOException | KernelException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
