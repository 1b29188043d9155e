package org.fulcrum.runtime.node.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Test;

class MetricsServerTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private static Socket send(MetricsServer server, String request) throws IOException {
        Socket socket = new Socket(LOOPBACK, server.port());
        socket.setSoTimeout(120_000);
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private static String answer(Socket socket) throws IOException {
        try (socket) {
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        } catch (SocketException reset) {
            return "";
        }
    }

    @Test
    @SecondTier
    void slowClientsAreLimitedAndDisconnected() throws IOException {
        String request = "GET /metrics HTTP/1.1\r\n\r\n";
        try (MetricsServer server = new MetricsServer(new InetSocketAddress(LOOPBACK, 0), () -> "a 1\n")) {
            List<Socket> slow = new ArrayList<>(List.of(send(server, "GET /met")));
            assertTrue(answer(send(server, request)).endsWith("a 1\n"));
            assertTrue(answer(send(server, request.replace("GET", "PUT"))).contains(" 405 "));
            while (slow.size() < 2 * MetricsServer.MAX_CONNECTIONS) {
                slow.add(send(server, "GET /met"));
            }
            for (Socket socket : slow) {
                assertEquals("", answer(socket));
            }
            long threads = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().equals("metrics"))
                    .count();
            assertTrue(threads < slow.size(), threads + " threads");
            assertTrue(answer(send(server, request)).endsWith("a 1\n"));
        }
    }
}
