package org.fulcrum.runtime.linux.crypto;

import static org.fulcrum.runtime.linux.crypto.LibCrypto.check;

import java.lang.ref.Reference;
import java.security.AlgorithmParameters;
import java.security.InvalidKeyException;
import java.security.InvalidParameterException;
import java.security.Key;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.ProviderException;
import java.security.PublicKey;
import java.security.SignatureSpi;
import java.security.interfaces.ECKey;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.jspecify.annotations.Nullable;

/** ECDSA with SHA-256. Not thread-safe. */
final class Ecdsa extends SignatureSpi {
    private static final int MAX_SIGNATURE_BYTES = 160;

    /** The keys that are still in use. The library needs longer to decode a key than to sign with it. */
    private static final Map<Key, NativeKey> KEYS = new WeakHashMap<>();

    private final MessageDigest digest;
    private @Nullable NativeKey key;

    /** A key in the memory of the library. */
    private static final class NativeKey {
        private final long pointer;

        NativeKey(long pointer) {
            this.pointer = pointer;
            LibCryptoProvider.CLEANER.register(this, () -> LibCrypto.EVP_PKEY_free(pointer));
        }
    }

    Ecdsa() {
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new ProviderException(e);
        }
    }

    @Override
    protected void engineInitVerify(PublicKey publicKey) throws InvalidKeyException {
        init(publicKey);
    }

    @Override
    protected void engineInitSign(PrivateKey privateKey) throws InvalidKeyException {
        init(privateKey);
    }

    private void init(Key next) throws InvalidKeyException {
        digest.reset();
        synchronized (KEYS) {
            key = KEYS.get(next);
            if (key == null) {
                key = decode(next);
                KEYS.put(next, key);
            }
        }
    }

    private static NativeKey decode(Key key) throws InvalidKeyException {
        byte[] encoded = key instanceof ECKey ? key.getEncoded() : null;
        if (encoded == null) {
            throw new InvalidKeyException("the key is not an EC key with an encoding");
        }
        NativeMemory memory = new NativeMemory(encoded.length);
        memory.put(0, encoded, 0, encoded.length);
        long[] cursor = {memory.address()};
        long pointer = key instanceof PrivateKey
                ? LibCrypto.d2i_AutoPrivateKey(0, cursor, encoded.length)
                : LibCrypto.d2i_PUBKEY(0, cursor, encoded.length);
        memory.clear(0, encoded.length);
        LibCrypto.ERR_clear_error();
        if (pointer == 0) {
            throw new InvalidKeyException(LibCrypto.LIBRARY + " cannot decode the key");
        }
        return new NativeKey(pointer);
    }

    @Override
    protected void engineUpdate(byte input) {
        digest.update(input);
    }

    @Override
    protected void engineUpdate(byte[] input, int offset, int length) {
        digest.update(input, offset, length);
    }

    private long newContext() {
        try {
            return check(LibCrypto.EVP_PKEY_CTX_new(Objects.requireNonNull(key).pointer, 0));
        } finally {
            Reference.reachabilityFence(this); // from here on, the context has its own reference to the key
        }
    }

    @Override
    protected byte[] engineSign() {
        byte[] hash = digest.digest();
        byte[] signature = new byte[MAX_SIGNATURE_BYTES];
        long[] length = {signature.length};
        long context = newContext();
        try {
            check(LibCrypto.EVP_PKEY_sign_init(context));
            check(LibCrypto.EVP_PKEY_sign(context, signature, length, hash, hash.length));
            return Arrays.copyOf(signature, (int) length[0]);
        } finally {
            LibCrypto.EVP_PKEY_CTX_free(context);
        }
    }

    @Override
    protected boolean engineVerify(byte[] signature) {
        byte[] hash = digest.digest();
        long context = newContext();
        try {
            check(LibCrypto.EVP_PKEY_verify_init(context));
            return LibCrypto.EVP_PKEY_verify(context, signature, signature.length, hash, hash.length) == 1;
        } finally {
            LibCrypto.ERR_clear_error();
            LibCrypto.EVP_PKEY_CTX_free(context);
        }
    }

    @Override
    protected @Nullable AlgorithmParameters engineGetParameters() {
        return null;
    }

    @Override
    @SuppressWarnings("deprecation") // the method is abstract
    protected void engineSetParameter(String name, Object value) {
        throw new InvalidParameterException("ECDSA has no parameters");
    }

    @Override
    @SuppressWarnings("deprecation") // the method is abstract
    protected Object engineGetParameter(String name) {
        throw new InvalidParameterException("ECDSA has no parameters");
    }
}
