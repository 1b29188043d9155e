package org.fulcrum.runtime.cluster.group;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.wire.RefusalLog;
import org.jgroups.JChannel;
import org.jgroups.protocols.TCP;

/** Decides which certificates may join a channel, and renews its connections after a change of the certificate. */
final class GroupTls {
    private static final Duration RECONNECT_TIME = Duration.ofSeconds(1);

    private final Credentials credentials;
    private final boolean connectsSites;
    private final TCP transport;
    private final AtomicReference<Instant> certificateInUse;
    private final RefusalLog refusals = new RefusalLog("group port");

    private GroupTls(GroupSettings settings, TCP transport) {
        this.credentials = settings.credentials();
        this.connectsSites = settings.cluster().equals(SiteBridge.NAME);
        this.transport = transport;
        this.certificateInUse = new AtomicReference<>(credentials.loadedAt());
    }

    /** Makes a channel check the sender of each message. The channel must not be connected yet. */
    static GroupTls install(JChannel channel, GroupSettings settings) {
        TCP transport = (TCP) channel.getProtocolStack().getTransport();
        GroupTls tls = new GroupTls(settings, transport);

        SenderCheck check = new SenderCheck(tls);
        check.init(transport);
        transport.msgProcessingPolicy(check);
        return tls;
    }

    Credentials credentials() {
        return credentials;
    }

    /** Returns the peer of a connection, or throws an error that states why the peer cannot be a member. */
    Identity member(SSLSession session) throws SSLPeerUnverifiedException {
        Identity peer = credentials.peer(session);
        if (connectsSites && !peer.isNode()) {
            throw new SSLPeerUnverifiedException(peer + " is a person; only nodes connect sites");
        }
        if (!connectsSites && !peer.site().equals(credentials.self().site())) {
            throw new SSLPeerUnverifiedException(peer + " belongs to another site; sites connect at site.port");
        }
        return peer;
    }

    /**
     * Closes all connections in an orderly way if this member has a new certificate. JGroups opens them again with the
     * next message. Otherwise, peers would end the connections when the old certificate expires or its CA is dropped.
     */
    void reconnectAfterRenewal() {
        Instant latest = credentials.loadedAt();
        if (!certificateInUse.getAndSet(latest).equals(latest)) {
            Thread.ofVirtual().name("reconnecting").start(this::reconnect);
        }
    }

    /**
     * JGroups also suspects a peer whose connection it has closed itself. Meanwhile, heartbeats still reveal failures.
     */
    private void reconnect() {

        transport.enableSuspectEvents(false);
        transport.clearConnections(true);
        LockSupport.parkNanos(RECONNECT_TIME.toNanos());
        transport.enableSuspectEvents(true);
    }

    RefusalLog refusals() {
        return refusals;
    }
}
