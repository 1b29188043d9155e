package org.fulcrum.runtime.linux.crypto;

import java.lang.ref.Cleaner;
import java.security.Provider;
import java.security.Security;
import java.util.function.Supplier;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.LoggerFactory;

/** Offers the algorithms of this package to the JDK. For keys and parameters that they reject, the JDK uses its own. */
public final class LibCryptoProvider extends Provider {
    static final String NAME = "libcrypto";
    static final Cleaner CLEANER = Cleaner.create();

    private static final long serialVersionUID = 1L;
    private static boolean attempted;

    private LibCryptoProvider() {
        super(NAME, "1", "AES-GCM and ECDSA of OpenSSL");
        offer("Cipher", "AES/GCM/NoPadding", AesGcm.class, AesGcm::new);
        offer("Signature", "SHA256withECDSA", Ecdsa.class, Ecdsa::new);
    }

    private <T> void offer(String type, String algorithm, Class<T> implementation, Supplier<T> factory) {
        putService(new Service(this, type, algorithm, implementation.getName(), null, null) {
            @Override
            public Object newInstance(Object unused) {
                return factory.get();
            }
        });
    }

    /**
     * Makes this provider the JVM's first choice. Logs a warning if the library is missing. Only the first call acts.
     */
    public static synchronized void install() {
        if (attempted) {
            return;
        }
        attempted = true;
        try {
            LibCrypto.load();
            Security.insertProviderAt(new LibCryptoProvider(), 1);
        } catch (UnsatisfiedLinkError e) {
            LoggerFactory.getLogger(LibCryptoProvider.class)
                    .warn(
                            LogEvent.NODE_LIMITED,
                            "cannot load {}, so encrypted streams are slow; install OpenSSL 3",
                            LibCrypto.LIBRARY);
        }
    }

    /** Returns whether {@link #install} has found the library. */
    public static boolean isInstalled() {
        return Security.getProvider(NAME) != null;
    }
}
