package org.fulcrum.runtime.linux.memory;

import java.io.EOFException;
import java.io.IOException;
import java.lang.ref.Reference;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.fulcrum.runtime.linux.net.StreamSocket;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/**
 * Carries pages between a process and an encrypted stream. The process has no keys. It gets one end of a local socket
 * pair, and a thread of the runtime copies between the other end and the stream.
 */
public final class PageRelay {
    private static final int BUFFER_BYTES = 128 << 10;

    /** The part of the transfer that the process performs. */
    public interface Transfer {
        void run(StreamSocket processEnd) throws IOException;
    }

    private PageRelay() {}

    /** Runs a transfer of {@code bytes} bytes. When this method ends, the stream is no longer in use. */
    public static void run(StreamSocket stream, boolean sending, long bytes, Transfer transfer) throws IOException {
        List<StreamSocket> pair = StreamSocket.pair();
        try (StreamSocket processEnd = pair.getFirst();
                StreamSocket runtimeEnd = pair.getLast()) {
            CompletableFuture<Void> copied = new CompletableFuture<>();
            Thread.ofPlatform().daemon().name("page relay").start(() -> {
                try {
                    copy(sending ? runtimeEnd : stream, sending ? stream : runtimeEnd, bytes);
                    copied.complete(null);
                } catch (Throwable e) { // whatever fails, the frozen process must not wait forever
                    copied.completeExceptionally(e);
                    runtimeEnd.cut();
                }
            });
            try {
                transfer.run(processEnd);
            } catch (IOException | RuntimeException | Error e) {
                if (!copied.isCompletedExceptionally()) { // otherwise, the relay knows the cause
                    stream.cut();
                    runtimeEnd.cut();
                    copied.exceptionally(afterCut -> null).join();
                    throw e;
                }
            }
            copied.join();
        } catch (CompletionException e) {
            throw new IOException(Objects.requireNonNull(e.getCause()).getMessage(), e);
        }
    }

    private static void copy(StreamSocket source, StreamSocket target, long bytes) throws IOException {
        NativeMemory buffer = new NativeMemory(BUFFER_BYTES);
        long done = 0;
        try {
            while (done < bytes) {
                int got = source.read(buffer.address(), (int) Math.min(BUFFER_BYTES, bytes - done));
                if (got < 0) {
                    throw new EOFException("the stream ended after " + done + " of " + bytes + " bytes");
                }
                target.write(buffer.address(), got);
                done += got;
            }
        } finally {
            Reference.reachabilityFence(buffer);
        }
    }
}
