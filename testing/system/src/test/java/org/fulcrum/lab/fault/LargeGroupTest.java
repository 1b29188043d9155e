package org.fulcrum.lab.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeLink;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Lets nodes fail in a group that is so large that only its three oldest members watch all others. */
@SecondTier
@Tag("lab")
@Tag("runtime.cluster")
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LargeGroupTest {
    private static final int NODES = 22;
    private static final int WATCHERS = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Lab lab = Lab.up("t-large-group", NODES);

    @AfterEach
    void down() {
        lab.close();
    }

    private List<String> viewOf(String node) {
        return NodeRuntime.view(lab, node);
    }

    /** Returns the members in the order of their view. A member may log a view before it knows all names. */
    private List<String> awaitView(List<String> nodes) {
        Waits.until(
                "these nodes have one view: " + nodes,
                TIMEOUT,
                () -> nodes.stream().allMatch(node -> viewOf(node).size() == nodes.size()),
                () -> nodes.stream().map(this::viewOf).distinct().toList());
        return nodes.stream()
                .map(this::viewOf)
                .filter(nodes::containsAll)
                .findFirst()
                .orElseThrow();
    }

    private Set<String> connectionsOf(String node) {
        return lab.exec(
                        node,
                        "sh",
                        "-c",
                        "ss -Htn state established '( sport = :7800 or dport = :7800 )' | awk '{ print $3, $4 }'")
                .requireSuccess()
                .lines()
                .collect(Collectors.toSet());
    }

    @Test
    void groupNoticesFailuresOfMembersAndOfAllWatchers() throws InterruptedException {
        List<String> nodes = awaitView(
                IntStream.rangeClosed(1, NODES).mapToObj(number -> "n" + number).toList());
        String last = nodes.getLast();

        Thread.sleep(Duration.ofSeconds(5)); // two members that connect to each other at once drop one connection
        Set<String> connections = connectionsOf(last);
        assertTrue(
                connections.stream()
                                .map(line -> line.replaceAll(".* |:\\d+$", ""))
                                .distinct()
                                .count()
                        > WATCHERS,
                "only watchers are connected: " + connections);
        Thread.sleep(Duration.ofSeconds(15)); // longer than the timeout of a connection to a watcher
        assertTrue(connectionsOf(last).containsAll(connections), "a silent connection was closed");

        NodeLink link = new NodeLink(lab, last);
        link.cut();
        awaitView(nodes.subList(0, NODES - 1));
        awaitView(List.of(last));
        link.restore();
        List<String> merged = awaitView(nodes);
        assertEquals(nodes, merged, "the member that returns must come last");

        List<NodeLink> watchers = merged.stream()
                .limit(WATCHERS)
                .map(node -> new NodeLink(lab, node))
                .toList();
        watchers.forEach(NodeLink::cut);
        awaitView(merged.subList(WATCHERS, NODES));
        watchers.forEach(NodeLink::restore);
        awaitView(nodes);
    }
}
