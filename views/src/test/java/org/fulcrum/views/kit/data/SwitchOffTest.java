package org.fulcrum.views.kit.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.NodeBuilder;
import org.fulcrum.views.Samples;
import org.fulcrum.views.ScriptedJobs;
import org.junit.jupiter.api.Test;

class SwitchOffTest {
    private static void assertAnswer(String answer, SnapshotIndex cluster) {
        assertEquals("safe to switch off: " + answer, SwitchOff.text(cluster, "n1"));
        assertEquals(answer.startsWith("yes"), SwitchOff.isSafe(cluster, "n1"));
    }

    private static SnapshotIndex afterYes(ClusterBuilder cluster) {
        return ScriptedJobs.neededBy(0, "n1", cluster.build());
    }

    private static ClusterBuilder with(NodeBuilder node) {
        return new ClusterBuilder().nodes(node.build());
    }

    @Test
    void nodeDecidesAlthoughTheSnapshotListsNoProgram() {
        assertAnswer("yes", afterYes(new ClusterBuilder()));
        assertAnswer("no, 2 jobs need it", ScriptedJobs.neededBy(2, "n1", new ClusterBuilder().build()));
    }

    @Test
    void incompleteInformationIsNeverAYes() {
        assertAnswer("unknown, the node has not answered yet", new ClusterBuilder().index());
        assertAnswer("unknown, its last report is 12 s old", afterYes(with(new NodeBuilder("n1").ageMillis(12_000))));
        assertAnswer("unknown, the node does not answer", afterYes(new ClusterBuilder().losses(Samples.death("n1"))));
        assertAnswer("unknown, the node is not in the cluster", afterYes(with(new NodeBuilder("n2"))));
        assertAnswer(
                "unknown, ask in site b",
                afterYes(with(new NodeBuilder("n1").site("b")).sites(Samples.localSite("a"))));
    }
}
