package org.fulcrum.runtime.node;

import static org.fulcrum.testing.Await.TIMEOUT_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.connection.Connection;
import org.fulcrum.runtime.api.connection.ConnectionSettings;
import org.fulcrum.runtime.api.connection.Connector;
import org.fulcrum.runtime.api.connection.ConsoleKey;
import org.fulcrum.runtime.cluster.group.RelaySettings;
import org.fulcrum.runtime.move.ScriptedEngine;
import org.fulcrum.testing.Await;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connects a console to a real group. The console becomes an observing member. */
class ConnectorTest {
    @TempDir
    private Path directory;

    @Test
    void consoleSeesProcessesOrdersMovesAndIsListed() throws Exception {
        try (SmallCluster cluster = new SmallCluster(directory).start("n1").start("n2");
                Connection console = Connector.find().connect(cluster.consoleSettings())) {
            cluster.awaitAllSeeEachOther("n1", "n2");
            cluster.engine("n1").movesMayEnd.complete(null);
            cluster.verb("n1", "adopt", "100");
            ProcessKey key = new ProcessKey("n1", 100);
            CompletableFuture<ClusterSnapshot> seen = new CompletableFuture<>();
            try (var subscribed = console.subscribe(snapshot -> {
                if (snapshot.process(key).isPresent() && snapshot.node("n2").isPresent()) {
                    seen.complete(snapshot);
                }
            })) {
                assertNotNull(subscribed);
                assertEquals(
                        "n1",
                        seen.get(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                                .process(key)
                                .orElseThrow()
                                .node());
            }
            assertTrue(console.explain(key, new Destination.Node("n2"))
                    .get(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .possible());
            MoveResult result = console.move(key, new Destination.Node("n2")).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            assertTrue(result.succeeded(), result::describe);
            Await.until(
                    "n1 shows the observer",
                    () -> cluster.verb("n1", "nodes").out().contains("console"));
            assertRefusesGuests(cluster);
        }
    }

    /** The relay in the group sends messages only to addresses that contain a site. */
    @SecondTier
    @Test
    void consoleJoinsClusterWithRelayWithoutOwnRelaySettings() throws Exception {
        RelaySettings relayWithoutGateway = new RelaySettings(false, 0, List.of());
        try (SmallCluster cluster = new SmallCluster(directory, Optional.of(relayWithoutGateway))
                        .start("n1")
                        .start("n2");
                Connection console = Connector.find().connect(cluster.consoleSettings())) {
            cluster.awaitAllSeeEachOther("n1", "n2");
            cluster.engine("n2").movesMayEnd.complete(null);
            cluster.verb("n2", "adopt", "100");
            ProcessKey key = new ProcessKey("n2", 100);
            Await.until(
                    "the console shows the process of n2",
                    () -> console.snapshot().process(key).isPresent());
            MoveResult result = console.move(key, new Destination.Node("n1")).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            assertTrue(result.succeeded(), result::describe);
            Await.until(
                    "n2 shows the observer",
                    () -> cluster.verb("n2", "nodes").out().contains("console"));
        }
    }

    private static void assertRefusesGuests(SmallCluster cluster) {
        SmallCluster.Said result = cluster.verb("n1", "migrate", "100", "console");
        assertEquals(1, result.status());
        assertTrue(result.err().contains("runs no processes"), result::err);
    }

    @SecondTier
    @Test
    void stoppedNodeIsNoLongerListed() throws Exception {
        try (SmallCluster cluster = new SmallCluster(directory).start("n1").start("n2")) {
            cluster.awaitAllSeeEachOther("n1", "n2");
            ScriptedEngine engine = cluster.engine("n2");
            cluster.stop("n2");
            assertTrue(engine.closed);
            assertFalse(cluster.socket("n2").toFile().exists());
            Await.until(
                    "n1 no longer lists n2",
                    () -> !cluster.verb("n1", "nodes").out().contains("n2"));
        }
    }

    @Test
    @SecondTier
    void connectingFailsIfNoSeedAnswers() throws IOException {
        // The socket does not listen, but it keeps other programs from listening on its port.
        try (Socket reserved = new Socket()) {
            reserved.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            String seed = "127.0.0.1[" + reserved.getLocalPort() + "]";
            ConnectionSettings unreachable =
                    ConnectionSettings.of("console", "test", List.of(seed)).withKey(new ConsoleKey.None());
            Connector connector = Connector.find();
            OperatorException refused = assertThrows(OperatorException.class, () -> connector.connect(unreachable));
            assertEquals("no-seed", refused.code());
        }
    }

    @SecondTier
    @Test
    void consoleAndNodesWorkWithSecurityOff() throws Exception {
        try (SmallCluster cluster = new SmallCluster(directory)
                        .withoutSecurity()
                        .start("n1")
                        .start("n2");
                Connection console =
                        Connector.find().connect(cluster.consoleSettings().withKey(new ConsoleKey.None()))) {
            cluster.awaitAllSeeEachOther("n1", "n2");
            assertEquals(0, cluster.verb("n1", "cordon", "n2").status());
            assertEquals(
                    2, console.changePolicy(Map.of("aggressiveness", "2")).get().aggressiveness());
        }
    }
}
