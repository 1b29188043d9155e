package org.fulcrum.runtime.job.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import org.fulcrum.runtime.job.image.NumberedCodec;
import org.fulcrum.runtime.linux.crypto.GcmContext;
import org.fulcrum.runtime.security.SealKeys;

/**
 * Seals and opens the file {@code label}: the line {@code fulcrum-checkpoint 1}, the id of the key, a nonce, and a
 * {@link StoredJob} under AES-GCM. The seal also covers the name of the directory. Thread-safe.
 */
final class Labels {
    /** A checkpoint of several parts has up to about 30 KiB per part. */
    static final int MAX_BYTES = 8 << 20;

    private static final String FORMAT = "fulcrum-checkpoint ";
    private static final byte[] FIRST_LINE = (FORMAT + "1\n").getBytes(StandardCharsets.US_ASCII);
    private static final int NONCE_START = FIRST_LINE.length + SealKeys.ID_BYTES;
    private static final int HEAD_BYTES = NONCE_START + GcmContext.NONCE_BYTES;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** A label, and the id of the key under which it was sealed. */
    record Opened(StoredJob job, String keyId) {}

    private Labels() {}

    static byte[] seal(StoredJob job, String directoryName, SealKeys.Key key) {
        byte[] nonce = new byte[GcmContext.NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        byte[] head = ByteBuffer.allocate(HEAD_BYTES)
                .put(FIRST_LINE)
                .put(HexFormat.of().parseHex(key.id()))
                .put(nonce)
                .array();
        try {
            byte[] sealed =
                    cipher(Cipher.ENCRYPT_MODE, key, head, directoryName).doFinal(NumberedCodec.encode(job));
            if (HEAD_BYTES + sealed.length > MAX_BYTES) {
                throw new IllegalStateException("the job's label exceeds " + (MAX_BYTES >> 20) + " MiB");
            }
            return ByteBuffer.allocate(HEAD_BYTES + sealed.length)
                    .put(head)
                    .put(sealed)
                    .array();
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException(missing);
        }
    }

    private static Cipher cipher(int mode, SealKeys.Key key, byte[] label, String directoryName)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding", "SunJCE");
        cipher.init(
                mode,
                key.secret(),
                new GCMParameterSpec(GcmContext.TAG_BYTES * Byte.SIZE, label, NONCE_START, GcmContext.NONCE_BYTES));
        cipher.updateAAD(label, 0, HEAD_BYTES);
        cipher.updateAAD(directoryName.getBytes(StandardCharsets.ISO_8859_1));
        return cipher;
    }

    /** Checks the seal before it decodes anything. */
    static Opened open(byte[] label, String directoryName, SealKeys keys) throws IOException {
        if (label.length < HEAD_BYTES + GcmContext.TAG_BYTES
                || !new String(label, 0, FORMAT.length(), StandardCharsets.US_ASCII).equals(FORMAT)) {
            throw new IOException("its label is incomplete, or is no label");
        }
        if (!Arrays.equals(label, 0, FIRST_LINE.length, FIRST_LINE, 0, FIRST_LINE.length)) {
            throw new IOException("its label has a version that this release cannot read; upgrade this node");
        }
        String id = HexFormat.of().formatHex(label, FIRST_LINE.length, NONCE_START);
        SealKeys.Key key = keys.all().stream()
                .filter(known -> known.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new IOException(
                        "it is sealed with the key " + id + ", which this node lacks; see `fulcrum doctor`"));
        try {
            byte[] plain = cipher(Cipher.DECRYPT_MODE, key, label, directoryName)
                    .doFinal(label, HEAD_BYTES, label.length - HEAD_BYTES);
            return new Opened(NumberedCodec.decode(StoredJob.class, plain), id);
        } catch (GeneralSecurityException wrong) {
            throw new IOException("the seal of its label is wrong, so the label is damaged or was changed", wrong);
        }
    }
}
