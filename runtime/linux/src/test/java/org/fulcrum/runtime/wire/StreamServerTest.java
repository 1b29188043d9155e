package org.fulcrum.runtime.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.security.ClusterKey;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.security.Role;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which connections the stream port accepts. */
@Timeout(60)
class StreamServerTest {
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();
    private static final long TOKEN_LIFE_MILLIS = 60_000;
    private static final String INVALID = "unknown, used or expired";
    private static final ClusterKey KEY = ClusterKey.create();
    private static final ClusterKey PARTNER_KEY = ClusterKey.create();
    private static final Credentials ISSUER = Credentials.of(KEY, Identity.node("a", "n1"), Map.of("b", PARTNER_KEY));
    private static final Credentials HOLDER = Credentials.of(KEY, Identity.node("a", "n2"));
    private static final Credentials PARTNER = Credentials.of(PARTNER_KEY, Identity.node("b", "n2"), Map.of("a", KEY));

    private final StreamServer server;
    private final BlockingQueue<FrameStream> accepted = new LinkedBlockingQueue<>();

    StreamServerTest() throws IOException {
        server = new StreamServer(HOST, 0, ISSUER);
    }

    @AfterEach
    void close() {
        accepted.forEach(FrameStream::close);
        server.close();
    }

    private String issueToken(int purpose, long lifeMillis) {
        return server.issueToken(purpose, HOLDER.self(), lifeMillis, accepted::add);
    }

    private void open(String token, int purpose) throws IOException {
        open(HOLDER, token, purpose);
    }

    private void open(Credentials caller, String token, int purpose) throws IOException {
        new StreamClient(caller)
                .open(HOST.getHostAddress(), server.port(), token, purpose)
                .close();
    }

    private void assertRefused(String token, int purpose) {
        assertRefused(HOLDER, token, purpose, INVALID);
    }

    private void assertRefused(Credentials caller, String token, int purpose, String reason) {
        IOException refused = assertThrows(StreamRefused.class, () -> open(caller, token, purpose));
        assertTrue(String.valueOf(refused.getMessage()).contains(reason), refused.getMessage());
        assertEquals(0, accepted.size());
    }

    private void assertOnlyHolderConnects(String token, int purpose) throws Exception {
        for (Credentials other : List.of(
                PARTNER,
                Credentials.of(KEY, Identity.node("a", "n3")),
                Credentials.of(KEY, Identity.person("a", "n2", Role.ADMIN)))) {
            assertRefused(other, token, purpose, "not issued to " + other.self());
        }
        assertRefused(Credentials.off(HOLDER.self()), token, purpose, "TLS");
        assertRefused(Credentials.off(HOLDER.self()), token, Frames.PURPOSE_JOB, "without a certificate");
        open(token, purpose);
        accepted.take().close();
    }

    @Test
    void ticketIsRefusedForOtherPeersAndRemainsValidForItsHolder() throws Exception {
        assertOnlyHolderConnects(issueToken(Frames.PURPOSE_PAGES, TOKEN_LIFE_MILLIS), Frames.PURPOSE_PAGES);
    }

    @Test
    void onlyTheCertificateOfTheHomeNodeReattaches() throws Exception {
        String token = server.issueLastingToken(Frames.PURPOSE_REATTACH, HOLDER.self(), accepted::add);
        assertOnlyHolderConnects(token, Frames.PURPOSE_REATTACH);
        open(
                Credentials.of(KEY, HOLDER.self()),
                token,
                Frames.PURPOSE_REATTACH); // a restarted node has a new certificate
        accepted.take().close();
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            value = {
                "purpose, other site, server protects all, client protects all, encrypted",
                "1, false, false, false, true",
                "2, false, false, false, false",
                "4, false, false, false, false",
                "2, true, false, false, true",
                "4, true, false, false, true",
                "2, false, true, false, true",
                "4, false, false, true, true"
            })
    void onlyPagesAndMessagesWithinASiteArePlain(
            int purpose, boolean otherSite, boolean serverProtects, boolean clientProtects, boolean encrypted)
            throws Exception {
        Credentials caller = otherSite ? PARTNER : HOLDER;
        try (StreamServer node = new StreamServer(HOST, 0, ISSUER, serverProtects)) {
            String token = node.issueToken(purpose, caller.self(), TOKEN_LIFE_MILLIS, accepted::add);
            try (FrameStream sender = new StreamClient(caller, clientProtects)
                            .open(HOST.getHostAddress(), node.port(), token, purpose);
                    FrameStream receiver = accepted.take()) {
                assertEquals(encrypted, sender.socket().isEncrypted());
                sender.send(1, 0, Wire.text("data"));
                receiver.receive();
                assertEquals("data", Wire.text(receiver.payload()));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {Frames.PURPOSE_HOST, Frames.PURPOSE_PAGES, Frames.PURPOSE_MAIL, Frames.PURPOSE_REQUESTS})
    void streamsOfAForbiddenNodeAreCutInBothRoles(int purpose) throws Exception {
        Credentials own = Credentials.of(KEY, Identity.node("a", "n3"));
        try (StreamServer port = new StreamServer(HOST, 0, own)) {
            String host = HOST.getHostAddress();
            try (FrameStream sender = new StreamClient(ISSUER)
                            .open(
                                    host,
                                    port.port(),
                                    port.issueToken(purpose, ISSUER.self(), TOKEN_LIFE_MILLIS, accepted::add),
                                    purpose);
                    FrameStream incoming = accepted.take();
                    FrameStream outgoing = port.client()
                            .open(
                                    host,
                                    server.port(),
                                    server.issueToken(purpose, own.self(), TOKEN_LIFE_MILLIS, accepted::add),
                                    purpose);
                    FrameStream receiver = accepted.take();
                    FrameStream otherSender = new StreamClient(HOLDER)
                            .open(
                                    host,
                                    port.port(),
                                    port.issueToken(purpose, HOLDER.self(), TOKEN_LIFE_MILLIS, accepted::add),
                                    purpose);
                    FrameStream other = accepted.take()) {
                sender.send(1, 0, Wire.text("sent before"));

                own.forbid(ISSUER.self()::equals);
                own.watches().checkAll();

                assertEquals(
                        "node n1 is forbidden",
                        assertThrows(IOException.class, incoming::receive).getMessage());
                assertThrows(IOException.class, () -> outgoing.send(1, 0, new byte[0]));
                assertThrows(IOException.class, sender::receive);
                assertThrows(IOException.class, receiver::receive);
                otherSender.send(1, 0, Wire.text("data"));
                other.receive();
                assertEquals("data", Wire.text(other.payload()));
            }
        }
    }

    @Test
    void tokenOpensPortOnlyOnce() throws Exception {
        String token = issueToken(Frames.PURPOSE_PAGES, TOKEN_LIFE_MILLIS);
        open(token, Frames.PURPOSE_PAGES);
        accepted.poll(30, TimeUnit.SECONDS).close();
        assertRefused(token, Frames.PURPOSE_PAGES);
    }

    @Test
    void unknownExpiredAndRevokedTokensAreRefused() {
        assertRefused(Tickets.token("", ISSUER.self()), Frames.PURPOSE_PAGES);
        assertRefused(Tickets.token("0123456789abcdef0123456789abcdef", ISSUER.self()), Frames.PURPOSE_PAGES);
        assertRefused(issueToken(Frames.PURPOSE_PAGES, -1), Frames.PURPOSE_PAGES);
        String revoked = issueToken(Frames.PURPOSE_PAGES, TOKEN_LIFE_MILLIS);
        server.revokeToken(revoked);
        assertRefused(revoked, Frames.PURPOSE_PAGES);
    }

    @Test
    void tokenIsRefusedForOtherPurposeAndThenInvalid() {
        String token = issueToken(Frames.PURPOSE_PAGES, TOKEN_LIFE_MILLIS);
        assertRefused(token, Frames.PURPOSE_HOST);
        assertRefused(token, Frames.PURPOSE_PAGES);
    }

    /** Sends a frame of 2 GiB, another protocol, a wrong version, a call without a token, and a browser's request. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "464c0101ffffff7f0000000000000000",
                "deadbeef000000000000000000000000",
                "464c0901080000000000000000000000",
                "464c0132080000000000000000000000",
                "474554202f20485454502f312e310d0a"
            })
    void connectionWithoutTokenFrameIsClosed(String bytes) throws IOException {
        try (Socket client = new Socket(HOST, server.port())) {
            client.setSoTimeout(10_000);
            client.getOutputStream().write(HexFormat.of().parseHex(bytes + "00".repeat(8)));
            assertClosed(client);
        }
        assertEquals(0, accepted.size());
    }

    /** Checks that the server closes the connection. The client sees the end of the stream or a reset. */
    private static void assertClosed(Socket client) throws IOException {
        try {
            assertEquals(-1, client.getInputStream().read());
        } catch (java.net.SocketTimeoutException timeout) {
            throw new AssertionError("the server has not closed the connection", timeout);
        } catch (java.net.SocketException reset) {
            assertTrue(String.valueOf(reset.getMessage()).contains("reset"));
        }
    }

    @Test
    void silentConnectionsDisplaceOnlyThoseOfTheirOwnAddress() throws Exception {
        List<Socket> silent = new ArrayList<>();
        try (Socket other = new Socket(HOST, server.port(), InetAddress.getByAddress(new byte[] {127, 0, 0, 2}), 0)) {
            for (int i = 0; i < PendingConnections.MAX_CONNECTIONS; i++) {
                silent.add(new Socket(HOST, server.port()));
            }
            open(issueToken(Frames.PURPOSE_PAGES, TOKEN_LIFE_MILLIS), Frames.PURPOSE_PAGES);
            accepted.take().close();
            silent.getFirst().setSoTimeout(10_000);
            assertClosed(silent.getFirst());
            other.setSoTimeout(1);
            assertThrows(
                    java.net.SocketTimeoutException.class,
                    () -> other.getInputStream().read());
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }
}
