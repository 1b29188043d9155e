package org.fulcrum.runtime.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.security.ClusterKey;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.security.Role;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests connections that need a certificate, but no ticket. */
@Timeout(60)
class StreamClientTest {
    private static final ClusterKey KEY = ClusterKey.create();
    private static final Identity NODE = Identity.node("a", "n1");
    private static final Identity ANN = Identity.person("a", "ann", Role.OPERATOR);

    /** Connects, and returns the caller that the server sees. */
    private static String callerSeenBy(Credentials node, Credentials caller) throws IOException {
        InetAddress host = InetAddress.getLoopbackAddress();
        try (StreamServer server = new StreamServer(host, 0, node)) {
            server.serve(Frames.PURPOSE_REQUESTS, stream -> {
                stream.send(
                        1, 0, Wire.text(stream.peer().map(Identity::toString).orElse("nobody")));
                stream.close();
            });
            try (FrameStream stream = new StreamClient(caller)
                    .open(host.getHostAddress(), server.port(), NODE, Frames.PURPOSE_REQUESTS)) {
                assertEquals(node.enabled() ? Optional.of(NODE) : Optional.empty(), stream.peer());
                stream.receive();
                return Wire.text(stream.payload());
            }
        }
    }

    @Test
    void serverLearnsTheCallerFromItsCertificate() throws IOException {
        assertEquals("spiffe://a/person/ann", callerSeenBy(Credentials.of(KEY, NODE), Credentials.of(KEY, ANN)));
    }

    @Test
    void plainConnectionWorksOnlyIfSecurityIsOffAtBothEnds() throws IOException {
        assertEquals("nobody", callerSeenBy(Credentials.off(NODE), Credentials.off(ANN)));
        assertThrows(StreamRefused.class, () -> callerSeenBy(Credentials.of(KEY, NODE), Credentials.off(ANN)));
        assertThrows(IOException.class, () -> callerSeenBy(Credentials.off(NODE), Credentials.of(KEY, ANN)));
    }

    @Test
    void serverRefusesCertificateOfAnotherCa() {
        Credentials stranger = Credentials.of(ClusterKey.create(), Identity.node("b", "n2"), Map.of("a", KEY));
        assertThrows(IOException.class, () -> callerSeenBy(Credentials.of(KEY, NODE), stranger));
    }

    @Test
    void clientRefusesAnotherNodeThanExpected() {
        Credentials other = Credentials.of(KEY, Identity.node("a", "n2"));
        assertThrows(StreamRefused.class, () -> callerSeenBy(other, Credentials.of(KEY, ANN)));
    }
}
