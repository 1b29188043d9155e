package org.fulcrum.runtime.guest.link;

import java.io.IOException;
import java.util.Optional;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.StreamServer;
import org.fulcrum.runtime.wire.Wire;

/**
 * The node to which the job of a frozen body moves. Before the commit of that move, the node claims the body for a new
 * deputy. After the commit, it connects like a restarted home node. Thread-safe.
 */
public final class NextHome implements AutoCloseable {
    private static final long CLAIM_TIMEOUT_MILLIS = 15_000;

    private final StreamServer server;
    private final String node;
    private final int stopsAtOffer;
    private final String claimToken;
    private final String reattachToken;
    private volatile Optional<Claim> claim = Optional.empty();

    /**
     * The new deputy of a body.
     *
     * @param rawLeadNanos {@code Clocks.rawLeadNanos} of its node
     */
    public record Claim(ProcessKey key, long rawLeadNanos) {}

    /** Takes a stream with which the next home connects to the body. */
    interface Reconnection {
        void accept(NextHome from, FrameStream stream) throws IOException;
    }

    NextHome(StreamServer server, String site, String node, int stopsAtOffer, Reconnection reconnection) {
        this.server = server;
        this.node = node;
        this.stopsAtOffer = stopsAtOffer;
        Identity holder = Identity.node(site, node);
        reattachToken =
                server.issueLastingToken(Frames.PURPOSE_REATTACH, holder, stream -> reconnection.accept(this, stream));
        claimToken = server.issueLastingToken(Frames.PURPOSE_CLAIM, holder, this::receiveClaim);
    }

    private void receiveClaim(FrameStream stream) throws IOException {
        try (stream) {
            server.revokeToken(claimToken);
            stream.socket().timeout(CLAIM_TIMEOUT_MILLIS);
            stream.receive();
            if (stream.type() != Frames.CLAIM_BODY) {
                throw new IOException("unexpected frame of type " + stream.type());
            }
            FrameReader fields = stream.reader();
            claim = Optional.of(new Claim(new ProcessKey(node, fields.int32()), fields.int64()));
            stream.send(Frames.BODY_OFFERED, 0, Wire.text(reattachToken));
        }
    }

    String claimToken() {
        return claimToken;
    }

    int stopsAtOffer() {
        return stopsAtOffer;
    }

    /** Returns the claim, which precedes each reconnection. */
    Claim claim() {
        return claim.orElseThrow();
    }

    /** Makes both tokens invalid. */
    @Override
    public void close() {
        server.revokeToken(claimToken);
        server.revokeToken(reattachToken);
    }
}
