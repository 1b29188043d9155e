package org.fulcrum.runtime.security;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.fulcrum.runtime.platform.DefaultPaths;

/** The key of a cluster: a small certificate authority (CA) in a PKCS#12 file, or two during a rotation. Immutable. */
public final class ClusterKey {
    /** Default path of the file. */
    public static final Path DEFAULT_FILE = DefaultPaths.key();

    /** PKCS#12 needs a password. This one is public; the mode of the file protects the key. */
    private static final String PASSWORD = "fulcrum";

    // Names of the entries in the file. The number is the version of the format.
    private static final String CURRENT = "fulcrum-1-current";
    private static final String NEXT = "fulcrum-1-next";
    private static final String PREVIOUS = "fulcrum-1-previous";

    private final Map<String, CertifiedKey> entries;

    /** A step of a rotation. Nodes that are one step apart accept each other. */
    public enum RotationStep {
        /** Adds a second CA, which nodes trust but do not use yet. */
        TRUST,
        /** Lets nodes issue their certificates with the second CA. */
        USE,
        /** Removes the first CA. */
        DROP
    }

    private ClusterKey(Map<String, CertifiedKey> entries) {
        this.entries = new TreeMap<>(entries);
    }

    /** Creates a key with a new CA. */
    public static ClusterKey create() {
        return new ClusterKey(Map.of(CURRENT, CertifiedKey.newAuthority(Instant.now())));
    }

    /** Reads a key. Fails if other users have access to the file. */
    public static ClusterKey read(Path file) throws IOException {
        byte[] bytes = KeyFiles.readSecret(file);
        String problem = file + " is damaged or is no cluster key; copy the file that `fulcrum key new` has written";
        Map<String, CertifiedKey> entries = new HashMap<>();
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(new ByteArrayInputStream(bytes), PASSWORD.toCharArray());
            for (String name : List.of(CURRENT, NEXT, PREVIOUS)) {
                if (store.getKey(name, PASSWORD.toCharArray()) instanceof PrivateKey key
                        && store.getCertificate(name) instanceof X509Certificate certificate) {
                    entries.put(name, new CertifiedKey(key, List.of(certificate)));
                }
            }
        } catch (IOException | GeneralSecurityException damaged) {
            throw new IOException(problem, damaged);
        }
        if (!entries.containsKey(CURRENT)) {
            throw new IOException(problem);
        }
        return new ClusterKey(entries);
    }

    /** Writes this key to a file with mode 0400. Fails if the file exists. */
    public void writeNew(Path file) throws IOException {
        KeyFiles.writeSecret(file, encoded(), false);
    }

    /** Replaces a file by this key, atomically. */
    public void replace(Path file) throws IOException {
        KeyFiles.writeSecret(file, encoded(), true);
    }

    private byte[] encoded() throws IOException {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (Map.Entry<String, CertifiedKey> entry : entries.entrySet()) {
                Certificate[] chain = {entry.getValue().certificate()};
                store.setKeyEntry(entry.getKey(), entry.getValue().key(), PASSWORD.toCharArray(), chain);
            }
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            store.store(bytes, PASSWORD.toCharArray());
            return bytes.toByteArray();
        } catch (GeneralSecurityException failed) {
            throw new IOException("cannot encode the key: " + failed.getMessage(), failed);
        }
    }

    /** Returns the step that {@link #rotated} takes. */
    public RotationStep nextStep() {
        if (entries.containsKey(NEXT)) {
            return RotationStep.USE;
        }
        return entries.containsKey(PREVIOUS) ? RotationStep.DROP : RotationStep.TRUST;
    }

    /** Returns this key after the next step of a rotation. */
    public ClusterKey rotated() {
        return new ClusterKey(
                switch (nextStep()) {
                    case TRUST -> Map.of(CURRENT, current(), NEXT, CertifiedKey.newAuthority(Instant.now()));
                    case USE -> Map.of(CURRENT, newest(), PREVIOUS, current());
                    case DROP -> Map.of(CURRENT, current());
                });
    }

    /** Returns the value of {@link Credentials#fingerprint} on a node that has loaded this key. */
    public String fingerprint() {
        return Trust.fingerprint(authorities());
    }

    /** Returns the certificates of the CAs as PEM. They are public; partner sites need them. */
    public String exportAuthorities() {
        return Pem.text(authorities());
    }

    /**
     * Writes a PEM file with a new private key, its certificate and the certificates of the CAs. During a rotation the
     * second CA signs, so the file outlasts the rotation. Fails if the file exists.
     */
    public void writeCertificate(Path file, Identity holder, Duration life) throws IOException {
        CertifiedKey issued = newest().issue(holder, Instant.now(), life);
        String text = Pem.text(issued.key()) + Pem.text(issued.chain()) + exportAuthorities();
        KeyFiles.writeSecret(file, text.getBytes(StandardCharsets.US_ASCII), false);
    }

    /** Returns the keys that seal stored jobs. */
    public SealKeys sealKeys() {
        return new SealKeys(
                entries.values().stream().map(SealKeys.Key::of).toList(),
                Optional.ofNullable(entries.get(PREVIOUS)).map(SealKeys.Key::of));
    }

    CertifiedKey current() {
        return Objects.requireNonNull(entries.get(CURRENT));
    }

    private CertifiedKey newest() {
        return entries.getOrDefault(NEXT, current());
    }

    /** Returns the certificates of the CAs, the current one first. */
    List<X509Certificate> authorities() {
        return entries.values().stream().map(CertifiedKey::certificate).toList();
    }
}
