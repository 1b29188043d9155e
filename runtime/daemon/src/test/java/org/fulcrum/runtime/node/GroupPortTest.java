package org.fulcrum.runtime.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.fulcrum.runtime.api.connection.Connection;
import org.fulcrum.runtime.api.connection.ConnectionSettings;
import org.fulcrum.runtime.api.connection.Connector;
import org.fulcrum.runtime.cluster.message.Seed;
import org.fulcrum.testing.SecondTier;
import org.jgroups.Version;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Connections to the group's TCP port from programs that are not members. */
class GroupPortTest {
    private static final int CONNECTIONS = 50;

    @TempDir
    private Path directory;

    /**
     * Connects and sends one of five kinds of data: nothing, random bytes, text, a member's handshake with a too large
     * frame, or a cookie of JGroups with a too large length.
     */
    private static void send(Seed port, int kind) throws IOException {
        byte[] noise = new byte[4096];
        new Random(kind).nextBytes(noise);
        try (Socket socket = new Socket(port.host(), port.port());
                OutputStream out = socket.getOutputStream();
                DataOutputStream data = new DataOutputStream(out)) {
            switch (kind % 5) {
                case 0 -> data.flush();
                case 1 -> data.write(noise);
                case 2 -> data.writeBytes("GET / HTTP/1.1\r\n\r\n");
                case 3 -> sendAsMember(data, noise);
                default -> {
                    data.writeBytes("beef");
                    data.writeShort(0x0505);
                    data.writeInt(Integer.MAX_VALUE);
                    data.write(noise);
                }
            }
        } catch (IOException connectionClosed) {
            assertTrue(String.valueOf(connectionClosed.getMessage()).length() > 0);
        }
    }

    /** Sends a correct handshake (cookie, version and address), and then the start of a frame of 2 GiB. */
    private static void sendAsMember(DataOutputStream data, byte[] noise) throws IOException {
        data.writeBytes("bela");
        data.writeShort(Version.version);
        data.writeShort(7);
        data.write(new byte[] {4, 127, 0, 0, 9, 0, 1});
        data.writeInt(Integer.MAX_VALUE);
        data.write(noise);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void invalidDataDisturbsNeitherCurrentNorNewMembers(boolean secure) throws Exception {
        try (SmallCluster cluster = new SmallCluster(directory)) {
            (secure ? cluster : cluster.withoutSecurity()).start("n1").start("n2");
            cluster.awaitAllSeeEachOther("n1", "n2");
            for (int kind = 0; kind < CONNECTIONS; kind++) {
                send(cluster.firstSeed(), kind);
            }
            cluster.start("n3");
            cluster.awaitAllSeeEachOther("n1", "n2", "n3");
            cluster.verb("n1", "adopt", "100");
            SmallCluster.Said result = cluster.verb("n1", "explain", "100", "n3");
            assertEquals(0, result.status(), result::err);
        }
    }

    @SecondTier
    @Test
    void silentConnectionsAndAFrozenSeedDoNotStopAMember() throws Exception {
        List<Socket> silent = new ArrayList<>();
        try (SmallCluster cluster = new SmallCluster(directory).start("n1");
                ServerSocket frozen = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            while (silent.size() < 200) {
                silent.add(new Socket(
                        cluster.firstSeed().host(), cluster.firstSeed().port()));
            }
            List<String> seeds = List.of(
                    "127.0.0.1[" + frozen.getLocalPort() + "]",
                    cluster.firstSeed().toString());
            try (Connection console = Connector.find()
                    .connect(ConnectionSettings.of("console", "test", seeds)
                            .withKey(cluster.consoleSettings().key()))) {
                assertTrue(console.snapshot().node("n1").isPresent());
            }
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }
}
