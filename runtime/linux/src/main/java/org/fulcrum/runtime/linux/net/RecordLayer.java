package org.fulcrum.runtime.linux.net;

import java.io.IOException;
import java.util.Objects;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.fulcrum.runtime.linux.crypto.GcmContext;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.jspecify.annotations.Nullable;

/**
 * Continues a TLS connection with records that OpenSSL encrypts directly, without the JDK's engine (decision 23). A
 * record consists of the length of its data (u32), the encrypted data, and a tag of 16 bytes.
 */
final class RecordLayer implements EncryptionLayer {
    /** Name with which both ends agree on these records in the handshake (ALPN). */
    static final String PROTOCOL = "fulcrum-records/1";

    /** One key encrypts less than 64 GiB. TLS allows about 360 GiB (RFC 8446, 5.5). */
    private static final long RECORDS_PER_KEY = 1 << 20;

    /** A full record fits into one packet of the kernel, which has 64 KiB. */
    private static final int MAX_DATA_BYTES = 62 << 10;

    private static final int HEADER_BYTES = Integer.BYTES;
    private static final int OVERHEAD_BYTES = HEADER_BYTES + GcmContext.TAG_BYTES;
    private static final int MAX_RECORD_BYTES = MAX_DATA_BYTES + OVERHEAD_BYTES;

    /** Records up to this size may wait for the next write, and leave no pages that are worth freeing. */
    private static final int SMALL_BYTES = 16 << 10;

    private final StreamSocket socket;
    private final RecordCipher inputCipher;
    private final RecordCipher outputCipher;
    private final NativeMemory received;
    private final NativeMemory unsent;

    /** Range of {@link #received} that is decrypted but unread. */
    private int plainStart;

    private int plainEnd;

    /** Range of {@link #received} that is still encrypted. */
    private int start;

    private int end;
    private int unsentBytes;
    private boolean receivedMuch = true;
    private boolean sentMuch = true;
    private @Nullable SSLException failure;

    /**
     * Takes over a connection and its buffers after the handshake. Each buffer must have at least 80 KiB.
     *
     * @param receivedBytes number of bytes at the start of {@code received} that have already arrived
     */
    RecordLayer(StreamSocket socket, SSLEngine engine, NativeMemory received, int receivedBytes, NativeMemory unsent) {
        this.socket = socket;
        this.received = received;
        this.unsent = unsent;
        Objects.checkIndex(SMALL_BYTES + MAX_RECORD_BYTES, Math.min(received.size(), unsent.size()));
        end = receivedBytes;
        ExtendedSSLSession session = (ExtendedSSLSession) engine.getSession();
        outputCipher = new RecordCipher(session, engine.getUseClientMode(), RECORDS_PER_KEY);
        inputCipher = new RecordCipher(session, !engine.getUseClientMode(), RECORDS_PER_KEY);
    }

    @Override
    public boolean hasBufferedData() throws SSLException {
        return plainStart < plainEnd || end - start >= HEADER_BYTES && end - start >= nextDataBytes() + OVERHEAD_BYTES;
    }

    private int nextDataBytes() throws SSLException {
        int length = received.getInt(start);
        if (length <= 0 || length > MAX_DATA_BYTES) {
            throw new SSLException("an encrypted record has an invalid size");
        }
        return length;
    }

    @Override
    public int read(long address, int length, boolean wait) throws IOException {
        while (!hasBufferedData()) {
            int got = receive(wait);
            if (got <= 0) {
                return got;
            }
        }
        if (plainStart == plainEnd) {
            int bytes = nextDataBytes();
            if (bytes <= length) {
                decryptNext(address, bytes);
                return bytes;
            }
            int data = start + HEADER_BYTES;
            decryptNext(received.at(data), bytes);
            plainStart = data;
            plainEnd = data + bytes;
        }
        int count = Math.min(length, plainEnd - plainStart);
        received.copyTo(plainStart, address, count);
        plainStart += count;
        return count;
    }

    /** After a failure, no further record is accepted. */
    private void decryptNext(long to, int bytes) throws SSLException {
        if (failure != null) {
            throw failure;
        }
        try {
            inputCipher.decrypt(received.at((long) start + HEADER_BYTES), to, bytes);
        } catch (SSLException e) {
            failure = e;
            throw e;
        }
        start += bytes + OVERHEAD_BYTES;
    }

    /** Receives at most one full record. So a series of full records needs no copies within the buffer. */
    private int receive(boolean wait) throws IOException {
        if (start > 0 && start < end) {
            received.copyFrom(0, received.at(start), end - start);
        }
        end -= start;
        start = 0;
        int got = socket.readRaw(received.at(end), MAX_RECORD_BYTES - end, wait);
        end += Math.max(got, 0);
        receivedMuch |= end > SMALL_BYTES;
        return got;
    }

    /** Sends each large record at once, so that the peer decrypts it while this thread encrypts the next one. */
    @Override
    public void write(long address, long length, boolean moreFollows) throws IOException {
        for (long done = 0; done < length; done += MAX_DATA_BYTES) {
            int bytes = (int) Math.min(length - done, MAX_DATA_BYTES);
            unsent.putInt(unsentBytes, bytes);
            outputCipher.encrypt(address + done, unsent.at((long) unsentBytes + HEADER_BYTES), bytes);
            unsentBytes += bytes + OVERHEAD_BYTES;
            if (unsentBytes > SMALL_BYTES) {
                sentMuch = true;
                flush();
            }
        }
        if (!moreFollows) {
            flush();
        }
    }

    private void flush() throws IOException {
        int length = unsentBytes;
        unsentBytes = 0;
        socket.writeRaw(unsent.address(), length, false);
    }

    @Override
    public void shrinkInput() {
        if (receivedMuch && start == end && plainStart == plainEnd) {
            receivedMuch = false;
            received.discard();
        }
    }

    @Override
    public void shrinkOutput() {
        if (sentMuch && unsentBytes == 0) {
            sentMuch = false;
            unsent.discard();
        }
    }
}
