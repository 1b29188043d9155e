package org.fulcrum.runtime.job.copy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.fulcrum.runtime.job.Holder;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.OutsidePeer;
import org.fulcrum.runtime.job.socket.OutsideConnection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Resets the real connection of a process. Needs root, but no node. */
@Tag("lab")
class ConnectionResetsTest {
    private final ServerSocket server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
    private final Process client;
    private final Socket accepted;
    private final List<OutsideConnection> connections;
    private final FrozenCopy copy;
    private final ConnectionResets resets;

    ConnectionResetsTest(@TempDir Path directory) throws IOException {
        client = new ProcessBuilder(
                        "bash", "-c", "exec 9<>/dev/tcp/127.0.0.1/" + server.getLocalPort() + "; echo; read")
                .start();
        accepted = server.accept();
        accepted.setSoTimeout(20_000);
        assertEquals("", client.inputReader().readLine());
        Holder holder = new Holder((int) client.pid(), 9);
        connections = List.of(new OutsideConnection(
                List.of(holder), holder.link(), new OutsidePeer.Tcp(server.getInetAddress(), server.getLocalPort())));
        copy = new FrozenCopy(directory);
        resets = new ConnectionResets(new Job("j-a", "", "bash", 0, "root", 0, 1, holder.pid(), 0, 0, ""), copy, () -> {
            throw new AssertionError("only a copy that resumes needs an agent");
        });
    }

    @AfterEach
    void close() throws IOException {
        client.destroyForcibly();
        accepted.close();
        server.close();
    }

    @Test
    void resetsCountOnlyAfterTheCommit() throws IOException {
        resets.prepare(connections);
        assertEquals(List.of(), copy.resets().read());

        resets.abort(connections, List.of());

        assertEquals(
                List.of("127.0.0.1:" + server.getLocalPort()),
                copy.resets().read().stream().map(ResetFile.Reset::peer).toList());
    }

    @Test
    void serverGetsItsResetIfTheFileCannotBeStored() throws IOException {
        resets.prepare(connections);
        Files.createDirectories(copy.directory().resolve("resets/obstacle"));

        resets.abort(connections, List.of());

        assertThrows(SocketException.class, accepted.getInputStream()::read);
    }

    @Test
    void fileOfAnotherVersionIsSkipped() throws IOException {
        resets.prepare(connections);
        resets.abort(connections, List.of());
        Path file = copy.directory().resolve("resets");
        byte[] bytes = Files.readAllBytes(file);
        bytes[0]++;
        Files.write(file, bytes);

        assertEquals(List.of(), copy.resets().read());
    }
}
