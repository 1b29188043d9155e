package org.fulcrum.views.map.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeSelectionTest {
    private final List<String> nodes = new ArrayList<>(List.of("n10", "n2", "n3", "n4"));
    private final NodeSelection selection = new NodeSelection(() -> nodes, () -> {});

    @Test
    void rangeFollowsTheMapAndIsSortedByName() {
        selection.beginAt("n3");
        selection.extendTo("n10");

        assertEquals(List.of("n2", "n3", "n10"), selection.names());
        assertEquals(selection.names(), selection.groupOf("n2"));
        assertEquals(List.of("n4"), selection.groupOf("n4"));
    }

    @Test
    void nodeThatTakesNoOrdersDropsOut() {
        selection.selectAll();
        nodes.remove("n2");
        selection.toggle("n3");

        assertEquals(List.of("n4", "n10"), selection.names());
    }
}
