package org.fulcrum.runtime.security;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.interfaces.ECPrivateKey;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The keys that seal stored jobs. Each derives from a CA of a {@link ClusterKey}, so they rotate with that key.
 *
 * @param all the keys that open a seal; the first one also makes new seals
 * @param retiring the key that the next step of a rotation drops
 */
public record SealKeys(List<Key> all, Optional<Key> retiring) {
    /** Size of the id of a key, in bytes. */
    public static final int ID_BYTES = 8;

    /** A key of AES-256, and a public name for it in hexadecimal digits. */
    public record Key(String id, SecretKeySpec secret) {
        static Key of(CertifiedKey authority) {
            byte[] source = ((ECPrivateKey) authority.key()).getS().toByteArray();
            return new Key(
                    HexFormat.of().formatHex(derive(source, "fulcrum seal id 1"), 0, ID_BYTES),
                    new SecretKeySpec(derive(source, "fulcrum seal 1"), "AES"));
        }

        private static byte[] derive(byte[] source, String purpose) {
            try {
                Mac mac = Mac.getInstance("HmacSHA256");
                mac.init(new SecretKeySpec(source, "HmacSHA256"));
                return mac.doFinal(purpose.getBytes(StandardCharsets.US_ASCII));
            } catch (GeneralSecurityException missing) {
                throw new IllegalStateException(missing);
            }
        }
    }

    /** Provides the present keys. */
    public interface Source {
        SealKeys get() throws IOException;
    }

    /** Returns a source that reads a file of {@code fulcrum key new} whenever it has changed. Thread-safe. */
    public static Source in(Path file) {
        Map<Map<String, Object>, SealKeys> byStamp = new ConcurrentHashMap<>();
        return () -> {
            Map<String, Object> stamp = KeyFiles.stamp(file);
            SealKeys keys = byStamp.get(stamp);
            if (keys == null) {
                keys = ClusterKey.read(file).sealKeys();
                byStamp.clear();
                byStamp.put(stamp, keys);
            }
            return keys;
        };
    }

    /** Returns the key for new seals. */
    public Key current() {
        return all.getFirst();
    }

    /** Returns a short text that is equal on nodes with the same keys. */
    public String fingerprint() {
        return all.stream().map(Key::id).collect(Collectors.joining("+"));
    }
}
