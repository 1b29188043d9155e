package org.fulcrum.runtime.lifecycle.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.fulcrum.runtime.lifecycle.rules.PartPlacement.Need;
import org.fulcrum.runtime.lifecycle.rules.PartPlacement.Room;
import org.junit.jupiter.api.Test;

class PartPlacementTest {

    private static List<String> bestNodes(List<Need> parts, Room... rooms) {
        return PartPlacement.of("n1", 10, parts, List.of(rooms)).stream()
                .map(List::getFirst)
                .toList();
    }

    @Test
    void survivorsStayAndTheLostPartGetsTheSpareNode() {
        assertEquals(
                List.of("spare", "n3"),
                bestNodes(
                        List.of(new Need("dead", 10), new Need("n3", 10)),
                        new Room("n1", 0, 100),
                        new Room("n3", 0, 100),
                        new Room("spare", 0.5, 100)));
    }

    @Test
    void partsShareANodeIfNoOtherOneHasTheMemory() {
        assertEquals(
                List.of("n1"), bestNodes(List.of(new Need("n2", 50)), new Room("n1", 0, 100), new Room("n2", 0, 49)));
    }
}
