package org.fulcrum.views.priorities;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.views.ClusterBuilder;
import org.fulcrum.views.NodeBuilder;
import org.fulcrum.views.Samples;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.junit.jupiter.api.Test;

class PartnerDraftTest {
    private static final NodePartners N1 = new NodePartners("n1", "a", List.of("b", "c"), false, false);

    private final PartnerDraft draft = new PartnerDraft(N1.partners(), List.of("d"), false);
    private final SnapshotIndex cluster = new ClusterBuilder()
            .nodes(
                    new NodeBuilder("n1").site("a").build(),
                    new NodeBuilder("b1").site("b").build())
            .sites(Samples.localSite("a"), Samples.site("b", true, 1, 0))
            .processes(Samples.process("b1", 7, "n1"))
            .index();

    @Test
    void siteBelowTheBorderLosesItsGuests() {
        PartnerDraft without = draft.moved("b", 2);

        assertEquals(Map.of("partners.n1", "c", "public.n1", "no"), without.changes(List.of("n1")));
        assertEquals(List.of("1 guest of b on n1 (b1:7) must leave now."), without.preview(cluster, List.of(N1)));
    }

    @Test
    void guestsOfALowerSiteLeaveOnlyWhenTheirPlaceIsNeeded() {
        assertEquals(
                List.of("1 guest of b on n1 (b1:7) must leave when c needs the node."),
                draft.moved("b", 1).preview(cluster, List.of(N1)));
        assertEquals(List.of(), draft.moved("d", 2).preview(cluster, List.of(N1)));
    }
}
