package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.gson.JsonElement;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes of a cluster with two sites lose their links, and rejoin. */
@SecondTier
@Tag("lab")
@Tag("runtime.cluster")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RejoinTest {
    private static final Duration REJOIN_TIME = Duration.ofSeconds(30);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> SITE = List.of("n1", "n2", "n3");
    private static final List<String> ALL = List.of("n1", "n2", "n3", "n4");

    private final Lab lab = Lab.upWithSites("rejoin", "manual", "a:3", "b:1");

    @AfterAll
    void down() {
        lab.close();
    }

    /** Node n1 is the first coordinator and gateway, n3 cannot be a gateway, and n4 is a whole site. */
    @ParameterizedTest
    @CsvSource({"n1, false", "n3, false", "n4, false", "n2, true"})
    void nodeRejoinsWithin30Seconds(String node, boolean oneWay) {
        Waits.until("all nodes see each other", TIMEOUT, this::allSeeEachOther);
        List<String> others = ALL.stream().filter(other -> !other.equals(node)).toList();
        NodeLink link = new NodeLink(lab, node);
        if (oneWay) {
            link.dropPacketsTo(others);
        } else {
            link.cut();
        }
        try {
            Waits.until(node + " is missing for 15 s", TIMEOUT, () -> age(others.getFirst(), node) > 15_000);
            Waits.until("the other nodes see each other", REJOIN_TIME, () -> seeEachOther(others));
        } finally {
            link.deliverPackets();
            link.restore();
        }
        long start = System.nanoTime();
        Waits.until(node + " has rejoined", REJOIN_TIME, () -> allSeeEachOther() && hasOneView(), this::views);
        System.out.println(node + " rejoined after " + (System.nanoTime() - start) / 1_000_000 + " ms");
        for (String any : ALL) {
            assertFalse(NodeRuntime.logLines(lab, any).toString().contains("may send only the news"), any);
        }
    }

    /** The last member keeps the old view, in which the successor of the dead coordinator belongs to another part. */
    @Test
    void partsMergeAlthoughACoordinatorHasDied() {
        Waits.until("the site has one view", TIMEOUT, () -> allSeeEachOther() && hasOneView(), this::views);
        List<String> members = view("n1");
        NodeRuntime coordinator = new NodeRuntime(lab, members.getFirst());
        String successor = members.get(1);
        NodeRuntime last = new NodeRuntime(lab, members.getLast());
        List<String> survivors = members.subList(1, members.size());

        last.pause();
        try {
            Waits.until(
                    "the last member is excluded",
                    TIMEOUT,
                    () -> view(successor).size() == 2,
                    this::views);
            coordinator.kill();
            coordinator.awaitEnd();
            Waits.until(successor + " is alone", TIMEOUT, () -> view(successor).size() == 1, this::views);
            last.resume();
            Waits.until(
                    "the two parts have merged",
                    TIMEOUT,
                    () -> survivors.stream()
                            .allMatch(node -> Set.copyOf(view(node)).equals(Set.copyOf(survivors))),
                    this::views);
        } finally {
            last.resume();
            coordinator.start(survivors.toArray(String[]::new));
        }
    }

    private boolean allSeeEachOther() {
        return seeEachOther(ALL);
    }

    private boolean seeEachOther(List<String> nodes) {
        return nodes.stream().allMatch(node -> nodes.stream().allMatch(other -> age(node, other) < 4_000));
    }

    private boolean hasOneView() {
        return views().stream().allMatch(view -> view.size() == SITE.size());
    }

    private List<List<String>> views() {
        return SITE.stream().map(this::view).toList();
    }

    /** Returns the nodes in the view of a node, without the name of their site. */
    private List<String> view(String node) {
        return NodeRuntime.view(lab, node).stream()
                .map(member -> member.replace(":a", ""))
                .toList();
    }

    /** Returns the age of one node's news of another node, in milliseconds. */
    private long age(String node, String other) {
        return lab.json(node, "nodes").getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(row -> row.get("name").getAsString().equals(other))
                .mapToLong(row -> row.get("ageMillis").getAsLong())
                .findAny()
                .orElse(Long.MAX_VALUE);
    }
}
