package org.fulcrum.views.kit.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.NodeBuilder;
import org.fulcrum.views.Samples;
import org.junit.jupiter.api.Test;

class SwitchOffTest {
    private static void assertAnswer(String answer, ClusterBuilder cluster) {
        assertEquals("safe to switch off: " + answer, SwitchOff.text(cluster.index(), "n1"));
        assertEquals(answer.startsWith("yes"), SwitchOff.isSafe(cluster.index(), "n1"));
    }

    private static ClusterBuilder with(NodeBuilder node) {
        return new ClusterBuilder().nodes(node.build());
    }

    @Test
    void programsHereAndElsewhereNeedTheNode() {
        ProcessSnapshot away = Samples.process("n1", 7, "n2");
        assertAnswer("yes", new ClusterBuilder().processes(Samples.process("n2", 7, "n3")));
        assertAnswer(
                "no, 2 programs elsewhere need it",
                new ClusterBuilder().processes(away, Samples.process("n1", 8, "n3")));
        assertAnswer(
                "no, 1 program runs here and 1 program elsewhere needs it",
                new ClusterBuilder().processes(away, Samples.process("n2", 8, "n1")));
        assertAnswer("yes", new ClusterBuilder().processes(away).losses(Samples.death("n2", away)));
    }

    @Test
    void incompleteInformationIsNeverAYes() {
        assertAnswer("no, 2 programs run here", with(new NodeBuilder("n1").guests(2)));
        assertAnswer("no, 3 unlisted programs need it", with(new NodeBuilder("n1").omittedProcesses(3)));
        assertAnswer("unknown, its last report is 12 s old", with(new NodeBuilder("n1").ageMillis(12_000)));
        assertAnswer("unknown, the node does not answer", new ClusterBuilder().losses(Samples.death("n1")));
        assertAnswer("unknown, the node is not in the cluster", with(new NodeBuilder("n2")));
        assertAnswer(
                "unknown, ask in site b", with(new NodeBuilder("n1").site("b")).sites(Samples.localSite("a")));
    }
}
