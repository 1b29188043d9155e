package org.fulcrum.runtime.linux.crypto;

import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Pointer;
import java.security.ProviderException;
import org.fulcrum.runtime.linux.sys.NativeFunction;

/** Functions of OpenSSL 3, with the names of their manual pages. A {@code long} is a pointer or a size. */
final class LibCrypto {
    static final String LIBRARY = "libcrypto.so.3";

    private LibCrypto() {}

    /** Binds the functions. Throws {@link UnsatisfiedLinkError} if the library is missing. */
    static void load() {
        Native.register(LibCrypto.class, LIBRARY);
    }

    /** Returns a function that is called too often for JNA. */
    static NativeFunction function(String name) {
        return new NativeFunction(
                Pointer.nativeValue(NativeLibrary.getInstance(LIBRARY).getFunction(name)));
    }

    /** Returns a status or a pointer. Throws an exception if the value reports a failure. */
    static long check(long result) {
        if (result <= 0) {
            long code = ERR_get_error();
            ERR_clear_error();
            throw new ProviderException(LIBRARY + " failed with error " + Long.toHexString(code));
        }
        return result;
    }

    static native long ERR_get_error();

    static native void ERR_clear_error();

    static native long EVP_get_cipherbyname(String name);

    static native long EVP_CIPHER_CTX_new();

    static native void EVP_CIPHER_CTX_free(long context);

    static native long d2i_PUBKEY(long reused, long[] encoded, long length);

    static native long d2i_AutoPrivateKey(long reused, long[] encoded, long length);

    static native void EVP_PKEY_free(long key);

    static native long EVP_PKEY_CTX_new(long key, long engine);

    static native void EVP_PKEY_CTX_free(long context);

    static native int EVP_PKEY_sign_init(long context);

    static native int EVP_PKEY_sign(long context, byte[] signature, long[] length, byte[] digest, long digestLength);

    static native int EVP_PKEY_verify_init(long context);

    static native int EVP_PKEY_verify(long context, byte[] signature, long length, byte[] digest, long digestLength);
}
