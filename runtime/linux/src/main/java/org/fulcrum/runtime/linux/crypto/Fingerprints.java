package org.fulcrum.runtime.linux.crypto;

import java.security.SecureRandom;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/**
 * Computes fingerprints of 128 bits at the speed of the memory. They are GMAC tags under a random key. Key and tags
 * must not leave the runtime; then no program can write two contents with the same fingerprint. Requires
 * {@link LibCryptoProvider#isInstalled}. Not thread-safe.
 */
public final class Fingerprints {
    private final GcmContext context = new GcmContext();
    private final NativeMemory nonce = new NativeMemory(GcmContext.NONCE_BYTES);
    private final NativeMemory tag = new NativeMemory(GcmContext.TAG_BYTES);

    /** Comparable only with those of the same {@link Fingerprints}. */
    public record Fingerprint(long first, long second) {}

    /** Chooses a key. */
    public Fingerprints() {
        byte[] key = new byte[16];
        new SecureRandom().nextBytes(key);
        context.setKey(key);
    }

    /** Returns the fingerprint of native memory. */
    public Fingerprint of(long address, int length) {
        context.begin(nonce.address(), true);
        context.authenticate(address, length);
        context.encrypt(tag.address(), tag.address(), 0);
        return new Fingerprint(tag.getLong(0), tag.getLong(Long.BYTES));
    }
}
