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
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.linux.FrameStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which connections the stream port accepts. */
@Timeout(60)
class StreamServerTest {
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();
    private static final long TOKEN_LIFE_MILLIS = 60_000;

    private final StreamServer server;
    private final BlockingQueue<FrameStream> accepted = new LinkedBlockingQueue<>();

    StreamServerTest() throws IOException {
        server = new StreamServer(HOST, 0);
    }

    @AfterEach
    void close() {
        accepted.forEach(FrameStream::close);
        server.close();
    }

    private String issueToken(int purpose, long lifeMillis) {
        return server.issueToken(purpose, lifeMillis, accepted::add);
    }

    private void open(String token, int purpose) throws IOException {
        StreamServer.open(HOST.getHostAddress(), server.port(), token, purpose).close();
    }

    private void assertRefused(String token, int purpose) {
        IOException refused = assertThrows(IOException.class, () -> open(token, purpose));
        assertTrue(String.valueOf(refused.getMessage()).contains("unknown or expired token"), refused.getMessage());
        assertEquals(0, accepted.size());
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
        assertRefused("", Frames.PURPOSE_PAGES);
        assertRefused("0123456789abcdef0123456789abcdef", Frames.PURPOSE_PAGES);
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
