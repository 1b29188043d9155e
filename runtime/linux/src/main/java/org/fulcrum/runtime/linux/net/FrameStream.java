package org.fulcrum.runtime.linux.net;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.fulcrum.postal.codec.FrameHeader;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.linux.crypto.LibCryptoProvider;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.Identity;
import org.jspecify.annotations.Nullable;

/**
 * Sends and receives frames over a TCP socket. Only one thread may receive. Any thread may send; frames are sent one
 * after the other. A received frame stays in the stream's memory until the next frame is received.
 */
public final class FrameStream implements CallChannel, ReceivedFrame, AutoCloseable {
    /** Max payload that is accepted from a peer, in bytes, unless {@link #limit} sets another size. */
    public static final int MAX_FRAME_BYTES = 32 << 20;

    private static final int FIRST_BUFFER_BYTES = 16 << 10;

    /**
     * Max size of a frame that gets its memory at once, in bytes. For a larger frame, the memory grows with its data.
     */
    private static final int EAGER_BYTES = 4 << 20;

    private static final int PIPE_PART_BYTES = 64 << 10;

    private final StreamSocket socket;
    private final ReentrantLock sendLock = new ReentrantLock();
    private final ReentrantLock receiveLock = new ReentrantLock();
    private final NativeMemory zeros = new NativeMemory(8);
    private NativeMemory outgoing = new NativeMemory(FIRST_BUFFER_BYTES);
    private NativeMemory incoming = new NativeMemory(FIRST_BUFFER_BYTES);
    private ByteBuffer incomingView = incoming.buffer();
    private int start;
    private int end;
    private int consumed;
    private int limit = MAX_FRAME_BYTES;
    private FrameHeader header = new FrameHeader(0, 0, 0);
    private @Nullable FrameHeader nextHeader;
    private volatile Optional<Identity> peer = Optional.empty();

    /** Creates a stream over a connected socket. The stream owns the socket and closes it. */
    public FrameStream(StreamSocket socket) {
        this.socket = socket;
    }

    /** Performs a TLS handshake before the first frame, and returns the identity in the peer's certificate. */
    public Identity startTls(Credentials credentials, boolean client) throws IOException {
        SSLEngine engine = credentials.newEngine(client);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setCipherSuites(new String[] {"TLS_AES_128_GCM_SHA256"});
        parameters.setNamedGroups(new String[] {"x25519"}); // the client would compute a key for a second group too
        if (credentials.allowsOwnRecords() && LibCryptoProvider.isInstalled()) {
            parameters.setApplicationProtocols(new String[] {RecordLayer.PROTOCOL});
        }
        engine.setSSLParameters(parameters);
        socket.startTls(engine);
        Identity identity = credentials.peer(engine.getSession());
        peer = Optional.of(identity);
        return identity;
    }

    /** Returns the identity in the peer's certificate. Empty if the connection began without TLS. */
    public Optional<Identity> peer() {
        return peer;
    }

    /** Sets the max payload that is accepted from now on, in bytes. */
    public void limit(int maxFrameBytes) {
        limit = maxFrameBytes;
    }

    /** Returns the socket. */
    public StreamSocket socket() {
        return socket;
    }

    /**
     * Returns whether a complete frame has been read already, so that {@link #receive} would not wait. Only after the
     * result false may the caller wait for the socket's descriptor. Discards the frame that was received last.
     */
    public boolean hasBufferedFrame() throws IOException {
        start += consumed;
        consumed = 0;
        while (!isFrameComplete()) {
            if (!socket.hasBufferedData()) {
                return false;
            }
            fill(false);
        }
        return true;
    }

    private boolean isFrameComplete() throws IOException {
        int have = end - start;
        if (have < FrameHeader.BYTES) {
            return false;
        }
        return have - FrameHeader.BYTES >= peek().length();
    }

    private FrameHeader peek() throws IOException {
        FrameHeader next = nextHeader == null ? FrameHeader.decode(incomingView.position(start), limit) : nextHeader;
        nextHeader = next;
        return next;
    }

    /**
     * Waits for the next frame.
     *
     * @throws EOFException if the peer has closed the stream
     * @throws IOException if the connection failed, or the peer sent invalid data
     */
    public void receive() throws IOException {
        receiveLock.lock();
        try {
            while (!hasBufferedFrame()) {
                fill(true);
            }
            readHeader();
        } finally {
            receiveLock.unlock();
        }
    }

    /**
     * Receives the next frame if all of it has arrived. Does not wait.
     *
     * @return false if the frame is not complete yet
     * @throws EOFException if the peer has closed the stream
     * @throws IOException if the connection failed, or the peer sent invalid data
     */
    public boolean receiveNow() throws IOException {
        receiveLock.lock();
        try {
            while (!hasBufferedFrame()) {
                if (!fill(false)) {
                    return false;
                }
            }
            readHeader();
            return true;
        } finally {
            receiveLock.unlock();
        }
    }

    private void readHeader() throws IOException {
        header = peek();
        nextHeader = null;
        start += FrameHeader.BYTES;
        consumed = header.length();
    }

    private boolean fill(boolean wait) throws IOException {
        int have = end - start;
        int need = FrameHeader.BYTES + (have >= FrameHeader.BYTES ? peek().length() : 0);
        if (start > 0 && (have == 0 || start + need > incoming.size())) {
            compact(have);
        }
        if (need > incoming.size() && (need <= EAGER_BYTES || end == incoming.size())) {
            grow(need);
        }
        int room = (int) incoming.size() - end;
        int got = wait ? socket.read(incoming.at(end), room) : socket.readNow(incoming.at(end), room);
        if (got < 0) {
            throw new EOFException("the peer closed the stream");
        }
        end += got;
        return got > 0;
    }

    private void compact(int have) {
        if (have > 0) {
            incomingView.put(0, incomingView, start, have);
        }
        start = 0;
        end = have;
    }

    private void grow(int need) {
        NativeMemory larger = new NativeMemory(
                need <= EAGER_BYTES ? 2L * need : Math.min(need, Math.max(EAGER_BYTES, 2 * incoming.size())));
        ByteBuffer largerView = larger.buffer();
        largerView.put(0, incomingView, start, end - start);
        end -= start;
        start = 0;
        incoming.discard();
        incoming = larger;
        incomingView = largerView;
    }

    @Override
    public int type() {
        return header.type();
    }

    @Override
    public long sequence() {
        return header.sequence();
    }

    @Override
    public int length() {
        return header.length();
    }

    @Override
    public long payloadAddress() {
        return incoming.at(start);
    }

    @Override
    public long payloadLong(int offset) throws IOException {
        if (offset < 0 || offset + 8 > header.length()) {
            throw new EOFException("frame of type " + header.type() + " is too short: " + header.length() + " bytes");
        }
        return incoming.getLong(start + (long) offset);
    }

    @Override
    public byte[] payload() {
        return incoming.get(start, header.length());
    }

    /** Returns a reader for the fields of the received payload. */
    public FrameReader reader() {
        return new FrameReader(incomingView.slice(start, header.length()));
    }

    @Override
    public void send(int type, long sequence, byte[] payload) throws IOException {
        sendLock.lock();
        try {
            ensureOutgoing(payload.length);
            outgoing.put(FrameHeader.BYTES, payload, 0, payload.length);
            sendPrepared(outgoing, type, sequence, payload.length);
        } finally {
            sendLock.unlock();
        }
    }

    @Override
    public void send(int type, long sequence, NativeMemory memory, int length) throws IOException {
        sendLock.lock();
        try {
            sendPrepared(memory, type, sequence, length);
        } finally {
            sendLock.unlock();
        }
    }

    @Override
    public void send(int type, long sequence, NativeMemory memory, int head, FilePipe pipe, int bytes)
            throws IOException {
        int padding = -bytes & 7;
        sendLock.lock();
        try {
            putHeader(memory, type, sequence, head + bytes + padding);
            socket.writeMore(memory.address(), FrameHeader.BYTES + (long) head);
            if (socket.isEncrypted()) {
                copyFrom(pipe, bytes);
            } else {
                socket.write(pipe, bytes, padding > 0);
            }
            socket.write(zeros.address(), padding);
        } finally {
            sendLock.unlock();
        }
    }

    private void copyFrom(FilePipe pipe, int bytes) throws IOException {
        ensureOutgoing(PIPE_PART_BYTES);
        int left = bytes;
        while (left > 0) {
            int got = pipe.read(outgoing.address(), Math.min(left, PIPE_PART_BYTES));
            socket.writeMore(outgoing.address(), got);
            left -= got;
        }
    }

    private void sendPrepared(NativeMemory memory, int type, long sequence, int length) throws IOException {
        putHeader(memory, type, sequence, length);
        socket.write(memory.address(), FrameHeader.BYTES + (long) length);
    }

    private static void putHeader(NativeMemory memory, int type, long sequence, int length) {
        memory.putInt(0, FrameHeader.MAGIC | FrameHeader.VERSION << 16 | type << 24);
        memory.putInt(4, length);
        memory.putLong(8, sequence);
    }

    private void ensureOutgoing(int payload) {
        long need = FrameHeader.BYTES + (long) payload;
        if (need > outgoing.size()) {
            outgoing.discard();
            outgoing = new NativeMemory(need);
        }
    }

    /**
     * Frees the memory that large frames have needed, as far as it is not in use. The frame that was received last must
     * have been handled, and no thread may receive meanwhile.
     */
    public void shrinkBuffers() {
        if (start + consumed == end && incoming.size() > FIRST_BUFFER_BYTES) {
            incoming = incoming.shrunkTo(FIRST_BUFFER_BYTES);
            incomingView = incoming.buffer();
            start = 0;
            end = 0;
            consumed = 0;
        }
        socket.tls().ifPresent(EncryptionLayer::shrinkInput);
        if (sendLock.tryLock()) {
            try {
                outgoing = outgoing.shrunkTo(FIRST_BUFFER_BYTES);
                socket.tls().ifPresent(EncryptionLayer::shrinkOutput);
            } finally {
                sendLock.unlock();
            }
        }
    }

    /** Shuts down both directions of the connection. Any thread may call this method. */
    public void cut() {
        socket.cut();
    }

    /** Wakes all threads that wait in this stream. Closes the socket when no thread uses it any more. */
    @Override
    public void close() {
        socket.cut();
        receiveLock.lock();
        sendLock.lock();
        try {
            // Both locks are held: if a thread still used the descriptor's number, it could reach another file.
            socket.close();
        } finally {
            sendLock.unlock();
            receiveLock.unlock();
        }
    }
}
