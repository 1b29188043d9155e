package org.fulcrum.runtime.security;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/** Decides which certificates a member accepts. The CA of a site can vouch only for names of this site. */
final class Trust extends X509ExtendedTrustManager {
    private static final int MAX_VERIFIED = 4096;

    private final String localSite;
    private final Map<String, X509TrustManager> verifierBySite = new HashMap<>();
    private final Predicate<Identity> isForbidden;
    private final InstantSource clock;

    /** Certificates whose signatures have been verified. Connections of the group are checked at each message. */
    private final Map<X509Certificate, Identity> verified = new ConcurrentHashMap<>();

    Trust(
            String localSite,
            Map<String, List<X509Certificate>> authorities,
            Predicate<Identity> isForbidden,
            InstantSource clock)
            throws GeneralSecurityException, IOException {
        this.localSite = localSite;
        this.isForbidden = isForbidden;
        this.clock = clock;
        for (Map.Entry<String, List<X509Certificate>> site : authorities.entrySet()) {
            KeyStore anchors = KeyStore.getInstance("PKCS12");
            anchors.load(null, null);
            for (X509Certificate authority : site.getValue()) {
                anchors.setCertificateEntry("ca" + anchors.size(), authority);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(anchors);
            verifierBySite.put(site.getKey(), (X509TrustManager) factory.getTrustManagers()[0]);
        }
    }

    /** Returns 16 hexadecimal digits that depend on the CAs and on their order. */
    static String fingerprint(List<X509Certificate> authorities) {
        try {
            byte[] text = Pem.text(authorities).getBytes(StandardCharsets.US_ASCII);
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text), 0, 8);
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every JVM has SHA-256", impossible);
        }
    }

    /** Returns the holder of a certificate, or throws an error that states why the certificate is not accepted now. */
    Identity identify(X509Certificate[] chain) throws CertificateException {
        Identity known = verified.get(chain[0]);
        Identity holder = known != null ? known : Identity.of(chain[0]);
        requireValidNow(chain[0], holder);
        if (known == null) {
            verify(chain, holder);
            if (verified.size() >= MAX_VERIFIED) {
                verified.clear();
            }
            verified.put(chain[0], holder);
        }
        if (isForbidden.test(holder)) {
            throw new CertificateException(holder + " is forbidden; see `fulcrum key status` and people.viewer");
        }
        return holder;
    }

    private void requireValidNow(X509Certificate certificate, Identity holder) throws CertificateException {
        Instant start = certificate.getNotBefore().toInstant();
        Instant end = certificate.getNotAfter().toInstant();
        if (clock.instant().isAfter(end)) {
            throw new CertificateException("the certificate of " + holder + " expired at " + end);
        }
        if (clock.instant().isBefore(start)) {
            throw new CertificateException(
                    "the certificate of " + holder + " is not valid before " + start + "; check the clocks");
        }
    }

    private void verify(X509Certificate[] chain, Identity holder) throws CertificateException {
        X509TrustManager verifier = verifierBySite.get(holder.site());
        if (verifier == null) {
            throw new CertificateException(holder + " belongs to an unknown site; check cluster.name, or put "
                    + holder.site() + ".pem into the directory tls.sites");
        }
        if (!holder.isNode() && !holder.site().equals(localSite)) {
            throw new CertificateException(holder + " is a person of another site");
        }
        try {
            // Each member opens connections and accepts them, so its certificate must allow both uses.
            verifier.checkClientTrusted(chain, "UNKNOWN");
            verifier.checkServerTrusted(chain, "UNKNOWN");
        } catch (CertificateException refused) {
            String cause = refused.getCause() instanceof CertPathBuilderException
                    ? "comes from another CA; all nodes of a site need the same cluster.key"
                    : "is not valid: " + refused.getMessage();
            throw new CertificateException("the certificate of " + holder + " " + cause, refused);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        identify(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        identify(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        identify(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        identify(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        identify(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        identify(chain);
    }

    /** Names no CA. So a peer always sends its certificate, and the log can report what is wrong with it. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
