package org.fulcrum.runtime.linux.net;

import java.nio.ByteBuffer;
import java.util.Arrays;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLException;
import org.fulcrum.runtime.linux.crypto.GcmContext;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/**
 * Encrypts or decrypts the records of one direction of a {@link RecordLayer}. The keys are exported from the TLS
 * session (RFC 8446, 7.5). As in TLS, the nonce contains the number of the record, so a lost or repeated record is
 * detected.
 */
final class RecordCipher {

    private static final int KEY_BYTES = 16;

    private final ExtendedSSLSession session;
    private final String label;
    private final long recordsPerKey;
    private final GcmContext context = new GcmContext();
    private final NativeMemory nonce = new NativeMemory(GcmContext.NONCE_BYTES);
    private long nonceMask;
    private long number;

    /** Creates the cipher for the records that the client sends, or for those of the server. */
    RecordCipher(ExtendedSSLSession session, boolean fromClient, long recordsPerKey) {
        this.recordsPerKey = recordsPerKey;
        this.session = session;
        label = fromClient ? "EXPORTER-fulcrum-client-records" : "EXPORTER-fulcrum-server-records";
    }

    /** Encrypts the next record, and appends its tag. */
    void encrypt(long from, long to, int length) throws SSLException {
        beginRecord(true);
        context.encrypt(from, to, length);
    }

    /** Decrypts the next record, whose tag follows its {@code length} bytes. */
    void decrypt(long from, long to, int length) throws SSLException {
        beginRecord(false);
        if (!context.decrypt(from, to, length)) {
            throw new SSLException("an encrypted record was changed, lost or repeated");
        }
    }

    private void beginRecord(boolean encrypting) throws SSLException {
        if (number % recordsPerKey == 0) {
            byte[] secret = session.exportKeyingMaterialData(
                    label, ByteBuffer.allocate(Long.BYTES).putLong(number).array(), KEY_BYTES + GcmContext.NONCE_BYTES);
            context.setKey(Arrays.copyOf(secret, KEY_BYTES));
            nonce.put(0, secret, KEY_BYTES, GcmContext.NONCE_BYTES);
            nonceMask = nonce.getLong(0);
        }
        nonce.putLong(0, nonceMask ^ number++);
        context.begin(nonce.address(), encrypting);
    }
}
