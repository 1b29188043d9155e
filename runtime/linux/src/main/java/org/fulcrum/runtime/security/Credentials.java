package org.fulcrum.runtime.security;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.fulcrum.runtime.log.LogEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificate of a member and the CAs that it trusts. Creates both ends of TLS 1.3 connections.
 *
 * <p>While the credentials are in use, they check their files once per second and load changed ones. If a changed file
 * is unusable, the previous keys stay. A certificate from a cluster key is renewed once per day.
 */
public final class Credentials {
    private static final Logger LOG = LoggerFactory.getLogger(Credentials.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration RENEWAL_INTERVAL = Duration.ofDays(1);

    private final Identity self;
    private final KeyLoader loader;
    private final InstantSource clock;
    private final ReentrantLock refreshing = new ReentrantLock();
    // A person keeps an open connection, and gets the reason with each refused request.
    private final PeerWatches watches = new PeerWatches(peer -> peer.isNode() && isForbidden(peer));

    private volatile Predicate<Identity> forbidden = anyone -> false;
    private volatile boolean allowsOwnRecords = true;
    private volatile @Nullable Generation generation;
    private List<?> stamp = List.of();
    private Instant checkedAt;

    /** Each generation has its own context, so no TLS session with a replaced certificate is resumed. */
    private record Generation(
            KeyLoader.Keys keys, Identity holder, Trust trust, SSLContext context, Instant since, Instant expiry) {}

    private Credentials(Identity self, KeyLoader loader, InstantSource clock) {
        this.self = self;
        this.loader = loader;
        this.clock = clock;
        this.checkedAt = clock.instant();
    }

    /** Returns credentials without a certificate, for {@code security=off}. */
    public static Credentials off(Identity self) {
        return new Credentials(
                self, new FileKeyLoader(new KeySource.None(), self, Optional.empty()), InstantSource.system());
    }

    /** Returns credentials from a key in memory. */
    public static Credentials of(ClusterKey key, Identity self) {
        return of(key, self, Map.of());
    }

    /** Returns credentials from a key in memory that also trust the CAs of other sites. */
    public static Credentials of(ClusterKey key, Identity self, Map<String, ClusterKey> otherSites) {
        Map<String, List<X509Certificate>> authorities = new HashMap<>();
        otherSites.forEach((site, itsKey) -> authorities.put(site, itsKey.authorities()));
        try {
            return load(self, () -> KeyLoader.Keys.of(key, self, authorities), InstantSource.system());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /**
     * Returns credentials from files.
     *
     * @param self identity of the member; a person's PEM file may name another identity, which then applies
     * @param sitesDirectory directory with a file {@code SITE.pem} per other site
     */
    public static Credentials read(KeySource source, Identity self, Optional<Path> sitesDirectory) throws IOException {
        return source instanceof KeySource.None
                ? off(self)
                : load(self, new FileKeyLoader(source, self, sitesDirectory), InstantSource.system());
    }

    static Credentials load(Identity self, KeyLoader loader, InstantSource clock) throws IOException {
        Credentials credentials = new Credentials(self, loader, clock);
        credentials.stamp = loader.stamp();
        credentials.use(loader.load());
        return credentials;
    }

    private void use(KeyLoader.Keys keys) throws IOException {
        try {
            Instant now = clock.instant();
            CertifiedKey own = keys.own().apply(now);
            Identity holder = Identity.of(own.certificate());
            Map<String, List<X509Certificate>> authorities = new HashMap<>(keys.otherSites());
            authorities.put(holder.site(), keys.authorities());
            Trust trust = new Trust(holder.site(), authorities, this::isForbidden, clock);
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(new KeyManager[] {new SingleKeyManager(own)}, new TrustManager[] {trust}, null);
            generation = new Generation(
                    keys,
                    holder,
                    trust,
                    context,
                    now,
                    own.certificate().getNotAfter().toInstant());
        } catch (GeneralSecurityException failed) {
            throw new IOException("cannot set up TLS: " + failed.getMessage(), failed);
        }
    }

    private Generation current() {
        Generation before = Objects.requireNonNull(generation, "security is off");
        if (refreshing.tryLock()) {
            try {
                refresh();
            } catch (IOException | IllegalStateException unusable) {
                LOG.warn(LogEvent.KEYS_REJECTED, "keeping the previous keys: {}", unusable.getMessage());
            } finally {
                refreshing.unlock();
            }
        }
        return Objects.requireNonNullElse(generation, before);
    }

    private void refresh() throws IOException {
        if (!hasPassed(CHECK_INTERVAL, checkedAt)) {
            return;
        }
        checkedAt = clock.instant();
        Generation active = Objects.requireNonNull(generation);
        List<?> latest = loader.stamp();
        if (!latest.equals(stamp)) {
            stamp = latest;
            KeyLoader.Keys keys = loader.load();
            use(keys);
            LOG.info(
                    LogEvent.KEYS_RELOADED,
                    "keys reloaded; their fingerprint is {}",
                    Trust.fingerprint(keys.authorities()));
        } else if (hasPassed(RENEWAL_INTERVAL, active.since())) {
            use(active.keys());
        }
    }

    /** Returns whether an interval is over. A clock that was set back by more than the interval also counts. */
    private boolean hasPassed(Duration interval, Instant start) {
        return Duration.between(start, clock.instant()).abs().compareTo(interval) >= 0;
    }

    /** Returns the identity of this member. */
    public Identity self() {
        Generation active = generation;
        return active == null ? self : active.holder();
    }

    /** Returns whether connections use TLS. If not, the methods for TLS must not be called. */
    public boolean enabled() {
        return generation != null;
    }

    /** Returns when this member's certificate was last loaded or renewed. */
    public Instant loadedAt() {
        return current().since();
    }

    /** Returns when this member's certificate expires; empty without TLS. */
    public Optional<Instant> expiry() {
        return enabled() ? Optional.of(current().expiry()) : Optional.empty();
    }

    /** Returns a short text that is equal on members with the same CAs; {@code off} without TLS. */
    public String fingerprint() {
        return enabled() ? Trust.fingerprint(current().keys().authorities()) : "off";
    }

    /** Sets the test for nodes and persons whose valid certificates are refused. */
    public void forbid(Predicate<Identity> test) {
        forbidden = test;
    }

    /** Lets all later connections use only the records of standard TLS. */
    void forbidOwnRecords() {
        allowsOwnRecords = false;
    }

    /** Returns whether a stream may continue with Fulcrum's own records after its handshake. */
    public boolean allowsOwnRecords() {
        return allowsOwnRecords;
    }

    /** Returns whether the certificates of a node or person are refused. */
    public boolean isForbidden(Identity holder) {
        return forbidden.test(holder);
    }

    /** Returns the actions that run when a node is forbidden. */
    public PeerWatches watches() {
        return watches;
    }

    /** Returns one end of a connection, before its handshake. */
    public SSLEngine newEngine(boolean client) {
        SSLEngine engine = current().context().createSSLEngine();
        engine.setUseClientMode(client);
        engine.setSSLParameters(parameters());
        return engine;
    }

    /** Returns one end of a connection on top of a connected socket, before its handshake. */
    public SSLSocket newSocket(Socket plain, boolean client) throws IOException {
        SSLSocket socket = (SSLSocket) current()
                .context()
                .getSocketFactory()
                .createSocket(plain, plain.getInetAddress().getHostAddress(), plain.getPort(), false);
        socket.setUseClientMode(client);
        socket.setSSLParameters(parameters());
        return socket;
    }

    private static SSLParameters parameters() {
        SSLParameters parameters = new SSLParameters();
        parameters.setProtocols(new String[] {"TLSv1.3"});
        parameters.setNeedClientAuth(true);
        return parameters;
    }

    /**
     * Returns the peer of a connection. Checks its certificate again, which is fast.
     *
     * @throws SSLPeerUnverifiedException if the certificate has expired, is forbidden, or its CA is not trusted any
     *     more
     */
    public Identity peer(SSLSession session) throws SSLPeerUnverifiedException {
        Certificate[] chain = session.getPeerCertificates();
        try {
            return current().trust().identify(Arrays.copyOf(chain, chain.length, X509Certificate[].class));
        } catch (CertificateException refused) {
            throw new SSLPeerUnverifiedException(refused.getMessage());
        }
    }
}
