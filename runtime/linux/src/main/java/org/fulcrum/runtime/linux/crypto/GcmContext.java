package org.fulcrum.runtime.linux.crypto;

import static org.fulcrum.runtime.linux.crypto.LibCrypto.check;

import java.lang.ref.Reference;
import org.fulcrum.runtime.linux.sys.NativeFunction;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/** OpenSSL's AES-GCM for messages in native memory. Requires {@link LibCryptoProvider#isInstalled}. Not thread-safe. */
public final class GcmContext {
    /** Size of a nonce, in bytes. */
    public static final int NONCE_BYTES = 12;

    /** Size of the tag after an encrypted message, in bytes. */
    public static final int TAG_BYTES = 16;

    private static final int MAX_KEY_BYTES = 32;
    private static final int GET_TAG = 0x10;
    private static final int SET_TAG = 0x11;

    private static final NativeFunction INIT = LibCrypto.function("EVP_CipherInit_ex");
    private static final NativeFunction UPDATE = LibCrypto.function("EVP_CipherUpdate");
    private static final NativeFunction FINAL = LibCrypto.function("EVP_CipherFinal_ex");
    private static final NativeFunction CONTROL = LibCrypto.function("EVP_CIPHER_CTX_ctrl");

    private final long context = check(LibCrypto.EVP_CIPHER_CTX_new());

    /** Passes a key to the library, and receives the lengths of its output. */
    private final NativeMemory scratch = new NativeMemory(MAX_KEY_BYTES);

    /** Creates a context without a key. */
    public GcmContext() {
        long owned = context;
        LibCryptoProvider.CLEANER.register(this, () -> LibCrypto.EVP_CIPHER_CTX_free(owned));
    }

    /** Sets a key of 16 or 32 bytes. */
    public void setKey(byte[] key) {
        long cipher =
                check(LibCrypto.EVP_get_cipherbyname(key.length == MAX_KEY_BYTES ? "aes-256-gcm" : "aes-128-gcm"));
        scratch.put(0, key, 0, key.length);
        check(call(INIT, cipher, 0, scratch.address(), 0, 1));
        scratch.clear(0, MAX_KEY_BYTES);
    }

    /** Begins a message. A nonce must encrypt only one message per key. */
    public void begin(long nonceAddress, boolean encrypting) {
        check(call(INIT, 0, 0, 0, nonceAddress, encrypting ? 1 : 0));
    }

    /** Adds bytes that the tag protects, but that are not encrypted. */
    void authenticate(long address, int length) {
        check(call(UPDATE, 0, scratch.address(), address, length, 0));
    }

    /** Encrypts the message, and appends its tag. The two ranges must be equal or must not overlap. */
    public void encrypt(long from, long to, int length) {
        check(call(UPDATE, to, scratch.address(), from, length, 0));
        check(call(FINAL, to + length, scratch.address(), 0, 0, 0));
        check(call(CONTROL, GET_TAG, TAG_BYTES, to + length, 0, 0));
    }

    /**
     * Decrypts {@code length} bytes. Returns false if the tag after them is wrong; the output must not be used then.
     */
    public boolean decrypt(long from, long to, int length) {
        check(call(UPDATE, to, scratch.address(), from, length, 0));
        check(call(CONTROL, SET_TAG, TAG_BYTES, from + length, 0, 0));
        boolean authentic = call(FINAL, to + length, scratch.address(), 0, 0, 0) == 1;
        if (!authentic) {
            LibCrypto.ERR_clear_error();
        }
        return authentic;
    }

    private int call(NativeFunction function, long a, long b, long c, long d, long e) {
        try {
            return (int) function.call(context, a, b, c, d, e, 0);
        } finally {
            Reference.reachabilityFence(this);
        }
    }
}
