package org.fulcrum.views.search;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.Samples;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.junit.jupiter.api.Test;

class SearchTest {
    private final SnapshotIndex cluster = new SnapshotIndex(new ClusterBuilder()
            .nodes(Samples.node("n10"), Samples.node("n1"))
            .processes(Samples.process("n1", 7, "n10"), Samples.process("n1", 8, "n1"))
            .losses(Samples.death("n12"))
            .build());

    @Test
    void nodesComeBeforeProgramsAndTheExactNameFirst() {
        assertEquals(
                List.of(
                        "node, 1 program",
                        "node, 1 program",
                        "node, dead",
                        "program n1:7 of ada, on n10",
                        "program n1:8 of ada, on n1"),
                Search.find(cluster, "N1").stream().map(Match::detail).toList());
        assertEquals("n1", Search.find(cluster, "n1").getFirst().title());
    }

    @Test
    void aUserComesBeforeTheUsersPrograms() {
        assertEquals(
                new Match.OfUser("ada", "user, 2 programs"),
                Search.find(cluster, "ada").getFirst());
    }

    @Test
    void allWordsMustMatch() {
        assertEquals(
                List.of("program n1:7 of ada, on n10"),
                Search.find(cluster, " lib.tar  n10").stream()
                        .map(Match::detail)
                        .toList());
        assertEquals(List.of(), Search.find(cluster, "lib.tar grace"));
        assertEquals(List.of(), Search.find(cluster, " "));
    }
}
