package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.gson.JsonElement;
import java.time.Duration;
import java.util.List;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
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
        return SITE.stream().map(node -> NodeRuntime.view(lab, node)).toList();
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
