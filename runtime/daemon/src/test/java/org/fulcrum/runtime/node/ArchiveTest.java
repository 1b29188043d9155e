package org.fulcrum.runtime.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.PastCluster;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.connection.Connection;
import org.fulcrum.runtime.api.connection.Connector;
import org.fulcrum.runtime.api.export.EventExport;
import org.fulcrum.runtime.api.operator.Archive;
import org.fulcrum.testing.Await;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads events, history and losses of real members, with a console and with the command. */
class ArchiveTest {

    @TempDir
    private Path directory;

    /** Gives a node stored deaths, with so many programs that an answer needs several pages. */
    private void storeLosses(String node, int deadNodes) throws IOException {
        StringBuilder text = new StringBuilder("fulcrum-losses 1\n");
        Random random = new Random(1);
        for (int i = 0; i < deadNodes; i++) {
            String programs = IntStream.rangeClosed(1, 100)
                    .mapToObj(pid -> "{'home':'n1','pid':%d,'uid':5,'user':'ann','command':'sh %s'}"
                            .formatted(pid, new BigInteger(800, random).toString(36)))
                    .collect(Collectors.joining(","));
            String loss = "{'node':'dead" + i + "','site':'test','incarnation':1,'sequence':2,'revision':1,"
                    + "'sinceMillis':1000,'back':false,'dismissed':false,'presumed':[],'confirmed':[" + programs
                    + "]}\n";
            text.append(loss.replace('\'', '"'));
        }
        Files.writeString(Files.createDirectories(directory.resolve(node)).resolve("losses"), text);
    }

    @SecondTier
    @Test
    void lossesReachNewNodesAndLateConsolesUntilTheyAreDismissed() throws Exception {
        storeLosses("n2", 12);
        try (SmallCluster cluster = new SmallCluster(directory).start("n1").start("n2");
                Connection console = Connector.find().connect(cluster.consoleSettings())) {
            Await.until(
                    "the console has all losses",
                    () -> console.snapshot().losses().size() == 12);

            assertEquals(100, console.dismissLoss("dead3").get().programs().size());

            List<String> remaining =
                    console.snapshot().losses().stream().map(NodeLoss::node).toList();
            assertEquals(11, remaining.size());
            assertFalse(remaining.contains("dead3"));
            Await.until(
                    "n2 knows the dismissal",
                    () -> !cluster.verb("n2", "top", "--json").out().contains("dead3"));
            assertTrue(Pattern.compile("dismiss .* done +dead3")
                    .matcher(cluster.verb("n1", "events", "--audit").out())
                    .find());
            assertTrue(assertThrows(
                            ExecutionException.class,
                            () -> console.dismissLoss("dead3").get())
                    .toString()
                    .contains("OperatorException: no death of a node named dead3"));
        }
    }

    @Test
    void ordersAreEventsThatOutliveTheirNode() throws Exception {
        try (SmallCluster cluster = new SmallCluster(directory).start("n1").start("n2");
                Connection console = Connector.find().connect(cluster.consoleSettings())) {
            cluster.awaitAllSeeEachOther("n1", "n2");
            assertEquals(
                    0, cluster.verb("n1", "cordon", "n2", "--reason", "=fan").status());
            assertEquals(0, cluster.verb("n2", "policy", "automation=partial").status());
            Await.until(
                    "both nodes report their level",
                    () -> console.snapshot().nodes().stream()
                            .map(NodeSnapshot::automation)
                            .toList()
                            .equals(List.of("", "partial", "partial")));
            cluster.stop("n2");

            Await.until(
                    "n1 has the last event of n2",
                    () -> cluster.verb("n1", "events").out().contains("n2 has stopped"));
            List<ClusterEvent> events =
                    console.archive().events(Instant.EPOCH).get().events();
            assertEquals(
                    List.of(
                            "n1 has started",
                            "n2 has started",
                            "cordon n2",
                            "set automation=partial",
                            "n2 is off for maintenance",
                            "n2 has stopped"),
                    events.stream().map(ClusterEvent::detail).toList());
            assertEquals(
                    EventExport.json(events),
                    cluster.verb("n1", "events", "--json").out());
            assertEquals(
                    EventExport.csv(List.of(events.get(2))),
                    cluster.verb("n1", "events", "--csv", "--kind", "drain,policy", "--node", "n2", "--since", "1h")
                            .out());
            assertTrue(cluster.verb("n1", "events", "--csv", "--kind", "drain,policy", "--node", "n2", "--since", "1h")
                    .out()
                    .contains(System.getProperty("user.name") + "@n1,false,'=fan,done"));
            assertEquals(2, cluster.verb("n1", "events", "--since", "lately").status());
            assertEquals(
                    cluster.verb("n1", "events", "--kind", "drain", "--node", "n2")
                            .out(),
                    cluster.verb("n1", "events", "--kind", "drain", "--node", "N2,n77", "--since", "yesterday")
                            .out());
            assertTrue(cluster.verb("n1", "events", "--node", "n77").err().contains("no node is called n77"));
            assertEquals(List.of(), console.snapshot().losses());
        }
    }

    @SecondTier
    @Test
    void stoppingNodeSendsItsEventsAlthoughAMemberIsUnknown() throws Exception {
        // The second console has the name of the first. So the group has one member more than the nodes know.
        try (SmallCluster cluster = new SmallCluster(directory).start("n1").start("n2");
                Connection first = Connector.find().connect(cluster.consoleSettings());
                Connection second = Connector.find().connect(cluster.consoleSettings())) {
            cluster.awaitAllSeeEachOther("n1", "n2");
            for (Connection console : List.of(first, second)) {
                Await.until(
                        "the console has news of n2",
                        () -> console.snapshot().node("n2").isPresent());
            }

            cluster.stop("n2");

            Await.until(
                    "n1 has the last event of n2",
                    () -> cluster.verb("n1", "events").out().contains("n2 has stopped"));
        }
    }

    @SecondTier
    @Test
    void newConsoleSeesHistoryAndConfiguredAutomation() throws Exception {
        try (SmallCluster cluster = new SmallCluster(directory).start("n1")) {
            cluster.verb("n1", "adopt", "100");
            Instant adopted = Instant.now();
            try (Connection console = Connector.find().connect(cluster.consoleSettings())) {
                Archive archive = console.archive();
                Await.until(
                        "a sample has the program",
                        () -> archive.clusterSamples().join().stream()
                                .anyMatch(sample -> sample.programs() == 1 && sample.nodes() == 1));

                assertFalse(archive.nodeSamples("n1").get().isEmpty());
                assertTrue(archive.nodeSamples("n1").get().stream()
                        .allMatch(sample -> sample.memoryTotalBytes() > sample.memoryUsedBytes()));
                assertEquals(List.of(), archive.nodeSamples("n").get());
                Await.until(
                        "a snapshot has the program",
                        () -> archive.pastAt(Instant.now())
                                .thenApply(PastCluster::snapshot)
                                .join()
                                .process(new ProcessKey("n1", 100))
                                .isPresent());
                assertTrue(assertThrows(
                                ExecutionException.class,
                                () -> archive.pastAt(adopted.minusSeconds(3600))
                                        .thenApply(PastCluster::snapshot)
                                        .get())
                        .toString()
                        .contains("OperatorException: nothing is stored about"));
                assertEquals(
                        "manual", console.snapshot().node("n1").orElseThrow().automation());
            }
        }
    }
}
