package org.fulcrum.runtime.mailbox;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.ClosedChannelException;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.net.RuntimeSockets;
import org.fulcrum.runtime.linux.net.StreamSocket;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/**
 * The raw bytes of a stream after its opening frames. One thread can read while another thread writes. {@link #close}
 * wakes both threads, but keeps the descriptor. {@link #release} closes the descriptor, and must be called after both
 * threads have finished.
 */
final class SocketBytes implements ByteChannel {
    private static final int BUFFER_BYTES = 80 << 10;

    private final FrameStream stream;
    private final StreamSocket socket;
    private final NativeMemory in = new NativeMemory(BUFFER_BYTES);
    private final NativeMemory out = new NativeMemory(BUFFER_BYTES);
    private volatile boolean open = true;

    SocketBytes(FrameStream stream) {
        this.stream = stream;
        socket = stream.socket();
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        requireOpen();
        int count = socket.read(in.address(), Math.min(BUFFER_BYTES, into.remaining()));
        if (count > 0) {
            into.put(in.get(0, count));
        }
        return count;
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
        requireOpen();
        int length = Math.min(BUFFER_BYTES, from.remaining());
        byte[] bytes = new byte[length];
        from.get(bytes);
        out.put(0, bytes, 0, length);
        socket.write(out.address(), length);
        return length;
    }

    private void requireOpen() throws ClosedChannelException {
        if (!open) {
            throw new ClosedChannelException();
        }
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public void close() {
        open = false;
        socket.cut();
    }

    /** Returns true if the stream is encrypted. Only the runtime can use such a stream. */
    boolean isEncrypted() {
        return socket.isEncrypted();
    }

    /** Returns the descriptor of the stream, so that a copy can be sent to another process. */
    int descriptor() {
        RuntimeSockets.markAsLane(socket.fd());
        return socket.fd();
    }

    /** Returns true if the other end has closed the stream. Received bytes may still wait to be read. */
    boolean peerGone() {
        return !open || socket.peerGone();
    }

    /** Closes the descriptor. No thread may read or write after this. */
    void release() {
        open = false;
        stream.close();
    }
}
