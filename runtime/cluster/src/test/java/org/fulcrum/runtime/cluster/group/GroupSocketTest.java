package org.fulcrum.runtime.cluster.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.cluster.message.Seed;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.Identity;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.stack.IpAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Peers that read nothing, or that answer no connection. */
@Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class GroupSocketTest {
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();
    private static final byte[] BLOCK = new byte[60_000];

    private static JChannel member(String name, List<Seed> seeds) throws Exception {
        Credentials credentials = Credentials.off(Identity.node("a", name));
        JChannel channel = GroupStack.channel(new GroupSettings(
                        name, "a", "127.0.0.1", 0, seeds, credentials, Optional.empty(), false, Optional.empty())
                .withFixedPort());
        channel.getProtocolStack().<GMS>findProtocol(GMS.class).setJoinTimeout(seeds.isEmpty() ? 1 : 10_000);
        return channel.connect("a");
    }

    @Test
    void peerThatReadsNothingBlocksNeitherOtherPeersNorANewView() throws Exception {
        try (ServerSocket frozen = new ServerSocket(0, 50, HOST);
                JChannel first = member("n1", List.of())) {
            for (int i = 0; i < 500; i++) {
                first.send(new BytesMessage(new IpAddress(HOST, frozen.getLocalPort()), BLOCK)
                        .setFlag(Message.Flag.OOB, Message.Flag.NO_RELIABILITY));
            }
            IpAddress own = (IpAddress) first.getProtocolStack().getTransport().localPhysicalAddress();

            try (JChannel second = member("n2", List.of(new Seed("127.0.0.1", own.getPort())))) {
                assertEquals(2, second.getView().size());
            }
        }
    }

    @Test
    void connectingDoesNotWaitForAPeerThatAnswersNothing() throws IOException {
        List<Socket> sockets = new ArrayList<>();
        // The kernel drops further attempts to connect when the backlog is full.
        try (ServerSocket full = new ServerSocket(0, 1, HOST)) {
            while (sockets.size() < 10) {
                GroupSocket socket = new GroupSocket(Optional.empty(), _ -> false);
                sockets.add(socket);
                socket.connect(new InetSocketAddress(HOST, full.getLocalPort()), 60_000);
                socket.getOutputStream().write(BLOCK);
            }
            assertTrue(sockets.stream().noneMatch(Socket::isClosed));
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    void waitingBytesArriveBeforeTheEndOfTheConnection() throws IOException {
        try (ServerSocket port = new ServerSocket(0, 1, HOST)) {
            GroupSocket socket = new GroupSocket(Optional.empty(), _ -> false);
            socket.connect(new InetSocketAddress(HOST, port.getLocalPort()), 10_000);
            try (Socket peer = port.accept()) {
                socket.getOutputStream().write(1);
                assertEquals(1, peer.getInputStream().read());

                socket.getOutputStream().write(BLOCK);
                socket.close();

                assertEquals(BLOCK.length, peer.getInputStream().readAllBytes().length);
            }
        }
    }
}
