package org.fulcrum.runtime.job.store;

import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.fulcrum.runtime.linux.crypto.GcmContext;
import org.fulcrum.runtime.linux.crypto.LibCryptoProvider;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/**
 * The seal of the blocks of one image, and their layout. A block is encrypted with AES-GCM, and ends with its tag. Its
 * number is its nonce, so no block can take the place of another. It consists of items, each with a kind, a length and
 * an offset in front. The item of the kind 0 ends the block.
 */
final class BlockSeal {
    static final int KEY_BYTES = 32;
    static final int ITEM_HEAD_BYTES = 16;

    /** Begins an entry. The bytes are its name. */
    static final int NAME = 1;

    /** A part of an entry, with its bytes. */
    static final int BYTES = 2;

    /** A part of an entry that has only zeros. No bytes follow. */
    static final int ZEROS = 3;

    /** Ends an entry. The offset is its size. */
    static final int END = 4;

    /** Max length of a part. */
    static final int PART_BYTES = 256 << 10;

    static final NativeMemory ZERO_PART = new NativeMemory(PART_BYTES);

    private final GcmContext cipher;
    private final NativeMemory nonce = new NativeMemory(GcmContext.NONCE_BYTES);

    BlockSeal(byte[] key) throws IOException {
        LibCryptoProvider.install();
        if (!LibCryptoProvider.isInstalled()) {
            throw new IOException("stored jobs need the library libcrypto of OpenSSL on this node");
        }
        cipher = new GcmContext();
        cipher.setKey(key);
    }

    /** Seals a block in its place. {@code bytes} includes the tag. */
    void seal(NativeMemory block, long number, int bytes) {
        nonce.putLong(0, number);
        cipher.begin(nonce.address(), true);
        cipher.encrypt(block.address(), block.address(), bytes - GcmContext.TAG_BYTES);
    }

    /** Opens a block in its place. Returns false if its seal is wrong. */
    boolean open(NativeMemory block, long number, int bytes) {
        nonce.putLong(0, number);
        cipher.begin(nonce.address(), false);
        return cipher.decrypt(block.address(), block.address(), bytes - GcmContext.TAG_BYTES);
    }

    static byte[] hash(byte[] description) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(description);
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException(missing);
        }
    }
}
