package org.fulcrum.runtime.linux.net;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/**
 * TLS by the JDK's engine: the handshake, and all data if the peer does not offer a {@link RecordLayer}. The reader
 * never waits for the writer's socket, so two peers with full sockets cannot block each other.
 *
 * <p>No close_notify is sent. All protocols on these streams state their lengths, and so detect a truncation.
 */
final class TlsLayer implements EncryptionLayer {
    private static final int HEADER_BYTES = 5;

    /** Space for one record with 16 KiB of data. */
    private static final int RECORD_BYTES = 17 << 10;

    /** Space for a frame with 64 KiB of data, which then needs only one system call. */
    private static final int BUFFER_BYTES = 5 * RECORD_BYTES;

    private final StreamSocket socket;
    private final SSLEngine engine;
    private final NativeMemory receivedMemory = new NativeMemory(BUFFER_BYTES);
    private final NativeMemory unsentMemory = new NativeMemory(BUFFER_BYTES);
    private final ByteBuffer received = receivedMemory.buffer().limit(0);
    private final ByteBuffer unsent = unsentMemory.buffer();
    private final ByteBuffer decrypted = ByteBuffer.allocateDirect(RECORD_BYTES).limit(0);
    private final ByteBuffer noData = ByteBuffer.allocate(0);

    /**
     * Records with which the reader answers key updates. They are sent before the next data. The lock of this object
     * keeps all outgoing records in order.
     */
    private final ByteArrayOutputStream replies = new ByteArrayOutputStream();

    /** True while more than one record's space of a buffer may be in memory. */
    private boolean receivedMuch = true;

    private boolean sentMuch = true;

    TlsLayer(StreamSocket socket, SSLEngine engine) {
        this.socket = socket;
        this.engine = engine;
    }

    /** Performs the handshake. After a failure, the peer receives an alert with the cause. */
    void handshake() throws IOException {
        try {
            engine.beginHandshake();
            while (engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
                switch (engine.getHandshakeStatus()) {
                    case NEED_TASK -> engine.getDelegatedTask().run();
                    case NEED_WRAP -> encrypt(noData);
                    default -> receiveHandshakeRecord();
                }
            }
            flush();
        } catch (SSLException e) {
            try {
                engine.wrap(noData, unsent);
                flush();
            } catch (IOException noAlert) {
                e.addSuppressed(noAlert);
            }
            throw e;
        }
    }

    /**
     * Returns the layer for the data after the handshake. Before a {@link RecordLayer} begins, the server sends one
     * last byte by TLS. The client then knows that no session ticket or alert follows.
     */
    EncryptionLayer layerForData() throws IOException {
        if (!RecordLayer.PROTOCOL.equals(engine.getApplicationProtocol())) {
            return this;
        }
        if (engine.getUseClientMode()) {
            while (!decrypted.hasRemaining()) {
                receiveHandshakeRecord();
            }
        } else {
            ByteBuffer lastByte = ByteBuffer.allocate(1);
            while (lastByte.hasRemaining()) {
                encrypt(lastByte);
            }
            flush();
        }
        return new RecordLayer(
                socket, engine, receivedMemory, received.compact().position(), unsentMemory);
    }

    private void receiveHandshakeRecord() throws IOException {
        flush();
        if (hasRecord()) {
            decrypt();
        } else if (receive(true) < 0) {
            throw new EOFException("the peer closed the connection during the TLS handshake");
        }
    }

    @Override
    public boolean hasBufferedData() throws IOException {
        while (!decrypted.hasRemaining() && hasRecord()) {
            if (decrypt() == HandshakeStatus.NEED_WRAP) {
                storeReply();
            }
        }
        return decrypted.hasRemaining();
    }

    @Override
    public int read(long address, int length, boolean wait) throws IOException {
        while (!hasBufferedData()) {
            int got = receive(wait);
            if (got <= 0) {
                return got;
            }
        }
        ByteBuffer target = NativeMemory.bufferAt(address, length);
        int done = 0;
        while (done < length && hasBufferedData()) {
            int count = Math.min(length - done, decrypted.remaining());
            target.put(done, decrypted, decrypted.position(), count);
            decrypted.position(decrypted.position() + count);
            done += count;
        }
        return done;
    }

    private boolean hasRecord() throws SSLException {
        if (received.remaining() < HEADER_BYTES) {
            return false;
        }
        int start = received.position();
        int length = HEADER_BYTES + ((received.get(start + 3) & 0xff) << 8 | (received.get(start + 4) & 0xff));
        if (length > RECORD_BYTES) {
            throw new SSLException("the peer sent data that is not a TLS record");
        }
        return received.remaining() >= length;
    }

    private int receive(boolean wait) throws IOException {
        if (received.position() > 0) {
            received.compact().flip();
        }
        int end = received.limit();
        int got = socket.readRaw(receivedMemory.at(end), BUFFER_BYTES - end, wait);
        received.limit(end + Math.max(got, 0));
        receivedMuch |= received.limit() > RECORD_BYTES;
        return got;
    }

    private HandshakeStatus decrypt() throws IOException {
        try {
            SSLEngineResult result = check(engine.unwrap(received, decrypted.clear()));
            if (result.bytesConsumed() == 0 && result.getHandshakeStatus() == HandshakeStatus.NEED_TASK) {
                engine.getDelegatedTask().run();
            }
            return result.getHandshakeStatus();
        } finally {
            decrypted.flip();
        }
    }

    private void storeReply() throws IOException {
        ByteBuffer reply = ByteBuffer.allocate(RECORD_BYTES);
        synchronized (replies) {
            check(engine.wrap(noData, reply));
            if (replies.size() + reply.position() > RECORD_BYTES) {
                throw new SSLException("the peer requested too many key updates");
            }
            replies.write(reply.array(), 0, reply.position());
        }
    }

    @Override
    public void write(long address, long length, boolean moreFollows) throws IOException {
        ByteBuffer source = NativeMemory.bufferAt(address, length);
        while (source.hasRemaining()) {
            encrypt(source);
        }
        if (!moreFollows) {
            flush();
        }
    }

    /** Encrypts one record, or makes space for it. */
    private void encrypt(ByteBuffer source) throws IOException {
        synchronized (replies) {
            if (unsent.remaining() >= replies.size() + RECORD_BYTES) {
                if (replies.size() > 0) {
                    unsent.put(replies.toByteArray());
                    replies.reset();
                }
                check(engine.wrap(source, unsent));
                return;
            }
        }
        flush();
    }

    private void flush() throws IOException {
        int length = unsent.position();
        unsent.clear();
        sentMuch |= length > RECORD_BYTES;
        socket.writeRaw(unsentMemory.address(), length, false);
    }

    @Override
    public void shrinkInput() {
        if (receivedMuch && !received.hasRemaining()) {
            receivedMuch = false;
            receivedMemory.discard();
        }
    }

    @Override
    public void shrinkOutput() {
        if (sentMuch && unsent.position() == 0) {
            sentMuch = false;
            unsentMemory.discard();
        }
    }

    private static SSLEngineResult check(SSLEngineResult result) throws IOException {
        return switch (result.getStatus()) {
            case OK -> result;
            case CLOSED -> throw new EOFException("the TLS connection is closed");
            case BUFFER_OVERFLOW, BUFFER_UNDERFLOW -> throw new SSLException("a TLS record has an invalid size");
        };
    }
}
