package org.fulcrum.runtime.cluster.group;

import java.io.IOException;
import java.io.OutputStream;
import java.net.SocketException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An output stream that never blocks. A thread of a pool writes the queued bytes to the connection, so a peer that does
 * not read delays only its own messages. Thread-safe.
 */
final class SendQueue extends OutputStream {
    /** Max number of waiting bytes. A peer that is further behind loses its connection. */
    static final int MAX_BYTES = 1 << 20;

    /** Time that {@link #close} leaves for the waiting bytes, in milliseconds. */
    private static final long LINGER_MILLIS = 1_000;

    /** Platform threads, because busy virtual threads must not delay heartbeats. */
    private static final Executor WRITERS = Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("group writer").factory());

    private final Runnable abort;
    private final Queue<byte[]> waiting = new ArrayDeque<>();
    private @Nullable OutputStream target;
    private int waitingBytes;
    private boolean writing;
    private boolean closed;

    /** Creates a queue. {@code abort} closes the connection, which ends a blocked write. */
    SendQueue(Runnable abort) {
        this.abort = abort;
    }

    /** Starts to write to the connection. Earlier bytes have waited for this. */
    synchronized void open(OutputStream connection) {
        target = connection;
        startWriter();
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
        if (closed) {
            throw new SocketException("Socket closed");
        }
        if (waitingBytes + length > MAX_BYTES) {
            fail();
            throw new SocketException("the peer does not read its messages");
        }
        waiting.add(Arrays.copyOfRange(bytes, offset, offset + length));
        waitingBytes += length;
        startWriter();
    }

    private void startWriter() {
        OutputStream connection = target;
        if (connection != null && !writing && !waiting.isEmpty()) {
            writing = true;
            WRITERS.execute(() -> writeAll(connection));
        }
    }

    private void writeAll(OutputStream connection) {
        try {
            for (byte[] bytes = next(); bytes != null; bytes = next()) {
                connection.write(bytes);
            }
        } catch (IOException broken) {
            fail();
        }
    }

    private synchronized byte @Nullable [] next() {
        byte[] bytes = waiting.poll();
        if (bytes != null) {
            waitingBytes -= bytes.length;
            return bytes;
        }
        writing = false;
        if (closed) {
            abort.run();
        }
        return null;
    }

    private synchronized void fail() {
        closed = true;
        waiting.clear();
        abort.run();
    }

    /** Closes the connection when the waiting bytes are written, but after at most 1 s. Does not wait. */
    @Override
    public synchronized void close() {
        if (!writing) {
            fail();
        } else if (!closed) {
            closed = true;
            CompletableFuture.delayedExecutor(LINGER_MILLIS, TimeUnit.MILLISECONDS, WRITERS)
                    .execute(abort);
        }
    }
}
