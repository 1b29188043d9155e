package org.fulcrum.views.kit.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.NodeBuilder;
import org.fulcrum.views.Samples;
import org.junit.jupiter.api.Test;

class AutomationTextTest {
    private static NodeSnapshot node(String name, String level) {
        return new NodeBuilder(name).automation(level).build();
    }

    @Test
    void onlyLivingNodesOfTheLocalSiteCount() {
        SnapshotIndex cluster = new ClusterBuilder()
                .nodes(
                        node("n1", "partial"),
                        node("n2", "partial"),
                        node("n3", "full"),
                        new NodeBuilder("n4").site("b").automation("full").build(),
                        Samples.observer("console"))
                .sites(Samples.localSite("a"))
                .losses(Samples.death("n3"))
                .index();
        assertEquals("partial on 2 of 2 nodes", AutomationText.of(cluster));
        assertEquals(Optional.of("partial"), AutomationText.commonLevel(cluster));
    }

    @Test
    void mixedLevelsAreListedByFrequency() {
        SnapshotIndex cluster = new ClusterBuilder()
                .nodes(node("n1", "full"), node("n2", "partial"), node("n3", "partial"), node("n4", ""))
                .index();
        assertEquals("partial on 2, full on 1, unknown on 1 of 4 nodes", AutomationText.of(cluster));
        assertEquals(Optional.empty(), AutomationText.commonLevel(cluster));
    }
}
