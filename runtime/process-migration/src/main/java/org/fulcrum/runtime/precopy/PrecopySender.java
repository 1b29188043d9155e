package org.fulcrum.runtime.precopy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.fulcrum.runtime.linux.sys.Bandwidth;
import org.fulcrum.runtime.log.Failures;
import org.jspecify.annotations.Nullable;

/**
 * Sends rounds of pages. Opens one more connection as long as processors are idle and the last one has raised the
 * speed. Used by one thread.
 */
final class PrecopySender implements AutoCloseable {
    static final int MAX_STREAMS = 8;

    private static final long POLL_MILLIS = 20;

    /** Time over which the speed is measured before a connection is added. */
    private static final long WINDOW_NANOS = 200_000_000;

    /** Min factor by which a new connection must raise the speed. */
    private static final double MIN_GAIN = 1.1;

    private final Precopy.Connector connector;
    private final IntSupplier idleProcessors;
    private final List<PrecopyStream> streams = new ArrayList<>();
    private double speedBeforeLastStream;
    private boolean isSaturated;

    /** The end of a round on one connection. */
    private record End(@Nullable Throwable failure) {}

    PrecopySender(Precopy.Connector connector, IntSupplier idleProcessors) throws IOException {
        this.connector = connector;
        this.idleProcessors = idleProcessors;
        streams.add(new PrecopyStream(connector.connect()));
    }

    /** Announces the next round of a process. Returns false if the target cannot store its pages. */
    boolean announce(TrackedMemory process) throws IOException {
        return streams.getFirst().announce(process.id(), process.announce());
    }

    /** Runs on the thread of {@link #send} about 50 times per second. */
    interface Watch {
        void check() throws IOException;
    }

    /** Returns when the target has stored the pages. After a failure, this object must be closed. */
    void send(RoundPages pages, Watch watch) throws IOException {
        BlockingQueue<End> ends = new LinkedBlockingQueue<>();
        streams.forEach(stream -> start(stream, pages, ends));
        long windowNanos = System.nanoTime();
        long windowBytes = 0;
        try {
            for (int ended = 0; ended < streams.size(); ended += awaitEnd(ends) ? 1 : 0) {
                watch.check();
                long nanos = System.nanoTime() - windowNanos;
                long bytes = pages.takenBytes() - windowBytes;
                if (nanos >= WINDOW_NANOS) {
                    if (pages.bytes() - pages.takenBytes() > 2 * bytes && wantsStream((double) bytes / nanos)) {
                        streams.add(new PrecopyStream(connector.connect()));
                        start(streams.getLast(), pages, ends);
                    }
                    windowNanos = System.nanoTime();
                    windowBytes = pages.takenBytes();
                }
            }
        } finally {
            pages.cutShort();
        }
    }

    private boolean wantsStream(double speed) {
        isSaturated |= speed < MIN_GAIN * speedBeforeLastStream;
        boolean wants = !isSaturated
                && streams.size() < MAX_STREAMS
                && speed * 1e9 * MIN_GAIN <= Bandwidth.OF_NODE.limited(Double.MAX_VALUE)
                && idleProcessors.getAsInt() > 0;
        speedBeforeLastStream = wants ? speed : 0;
        return wants;
    }

    private static void start(PrecopyStream stream, RoundPages pages, Queue<End> ends) {
        Thread.ofPlatform().daemon().name("pre-copy").start(() -> {
            try {
                for (Optional<RoundPages.Part> part = pages.take(); part.isPresent(); part = pages.take()) {
                    stream.send(
                            part.get().process(),
                            part.get().ranges(),
                            part.get().unread());
                }
                stream.flush();
                ends.add(new End(null));
            } catch (IOException | RuntimeException | Error e) {
                ends.add(new End(e));
            }
        });
    }

    private static boolean awaitEnd(BlockingQueue<End> ends) throws IOException {
        try {
            End end = ends.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
            if (end != null && end.failure() != null) {
                throw new IOException(Failures.describe(end.failure()), end.failure());
            }
            return end != null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    @Override
    public void close() {
        streams.forEach(PrecopyStream::close);
    }
}
