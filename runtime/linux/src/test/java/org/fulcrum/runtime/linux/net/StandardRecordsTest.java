package org.fulcrum.runtime.linux.net;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.fulcrum.runtime.linux.crypto.LibCryptoProvider;
import org.fulcrum.runtime.security.ClusterKey;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.security.KeySource;
import org.fulcrum.runtime.security.SecuritySettings;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the setting {@code stream.records}. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StandardRecordsTest {
    private static Credentials credentials(Path key, boolean allowsOwnRecords) throws IOException {
        return new SecuritySettings(
                        Optional.of(new KeySource.KeyFile(key)),
                        key.resolveSibling("sites"),
                        false,
                        allowsOwnRecords,
                        Map.of(),
                        Optional.empty())
                .credentials(Identity.node("site", "n1"), "127.0.0.1");
    }

    @ParameterizedTest
    @CsvSource({"true, true, true", "true, false, false", "false, true, false", "false, false, false"})
    void ownRecordsNeedBothEnds(boolean clientAllows, boolean serverAllows, boolean usesOwn, @TempDir Path directory)
            throws Exception {
        LibCryptoProvider.install();
        Path key = directory.resolve("cluster.key");
        ClusterKey.create().writeNew(key);
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ExecutorService threads = Executors.newSingleThreadExecutor();
                StreamSocket listener = StreamSocket.listen(loopback, 0);
                FrameStream client = new FrameStream(StreamSocket.connect(loopback, listener.port(), 30_000));
                FrameStream server = new FrameStream(listener.accept())) {
            Future<Identity> accepted = threads.submit(() -> server.startTls(credentials(key, serverAllows), false));
            client.startTls(credentials(key, clientAllows), true);
            accepted.get();
            client.send(1, 0, new byte[] {7});
            server.receive();

            assertArrayEquals(new byte[] {7}, server.payload());
            assertEquals(usesOwn, client.socket().tls().orElseThrow() instanceof RecordLayer);
            assertEquals(usesOwn, server.socket().tls().orElseThrow() instanceof RecordLayer);
        }
    }
}
