package org.fulcrum.runtime.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.connection.Connection;
import org.fulcrum.runtime.api.connection.ConnectionSettings;
import org.fulcrum.runtime.api.connection.Connector;
import org.fulcrum.runtime.cluster.ControlPlane;
import org.fulcrum.testing.Await;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster with more members than a node sends full reports to. Members receive figures by gossip, and lists of
 * processes only on request.
 */
@SecondTier
class LargerClusterTest {
    private static final int MEMBERS = ControlPlane.FAN_OUT + 3;

    @TempDir
    Path directory;

    /** Waits until a console shows a process. Nodes send their processes to the console only on request. */
    private static void awaitProcessInConsole(SmallCluster cluster, ProcessKey key) throws Exception {
        ConnectionSettings settings = cluster.consoleSettings();
        CountDownLatch seen = new CountDownLatch(1);
        try (Connection console = Connector.find().connect(settings);
                var subscribed = console.subscribe(snapshot -> {
                    if (snapshot.nodes().size() > MEMBERS
                            && snapshot.process(key).isPresent()) {
                        seen.countDown();
                    }
                })) {
            assertNotNull(subscribed);
            assertTrue(seen.await(Await.TIMEOUT_SECONDS, TimeUnit.SECONDS), "a console sees " + key);
        }
    }

    @Test
    void allMembersSeeEveryNodeAndProcessAndEachDeparture() throws Exception {
        List<String> names =
                IntStream.rangeClosed(1, MEMBERS).mapToObj(i -> "n" + i).toList();
        String last = names.getLast();
        try (SmallCluster cluster = new SmallCluster(directory)) {
            for (String name : names) {
                cluster.start(name);
            }
            cluster.awaitAllSeeEachOther(names.toArray(String[]::new));
            assertEquals(0, cluster.verb(last, "adopt", "4711").status());
            for (String name : names) {
                Await.until(
                        name + " sees the process",
                        () -> cluster.verb(name, "ps", "--all", "--json").out().contains("\"pid\": 4711,"));
            }
            awaitProcessInConsole(cluster, new ProcessKey(last, 4711));
            cluster.stop(last);
            for (String name : names.subList(0, MEMBERS - 1)) {
                Await.until(
                        name + " no longer lists the stopped node",
                        () -> !cluster.verb(name, "nodes", "--json").out().contains("\"name\": \"" + last + "\""));
            }
        }
    }
}
