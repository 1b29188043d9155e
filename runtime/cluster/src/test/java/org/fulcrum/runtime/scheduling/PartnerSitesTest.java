package org.fulcrum.runtime.scheduling;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.cluster.codec.Reports;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.balance.SiteRules;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.junit.jupiter.api.Test;

/** Which sites may send guests to a node. */
class PartnerSitesTest {
    private Set<String> detached = Set.of();

    private PartnerSites partnerSites(boolean acceptsAllSites, String... partners) {
        return new PartnerSites(
                "a",
                List.of(partners),
                acceptsAllSites,
                () -> new PartnerSites.Orders(detached, Optional.empty(), Optional.empty(), ""));
    }

    private static MemberTable.Row<NodeReport> node(String name, String site) {
        NodeReport report = Reports.node(name).site(site).build();
        return new MemberTable.Row<>(name, report, 0);
    }

    @Test
    void privateNodeAcceptsGuestsOnlyFromItsPartners() {
        PartnerSites partnerSites = partnerSites(false, "b");
        assertEquals(Optional.empty(), partnerSites.refusal("a"));
        assertEquals(Optional.empty(), partnerSites.refusal("b"));
        assertTrue(partnerSites.refusal("c").orElseThrow().contains("accepts no guests of site c"));
        assertEquals(List.of("b"), partnerSites.reportReceivers(List.of("a", "b", "c")));
    }

    @Test
    void publicNodeAcceptsAllSitesAndPrefersItsPartners() {
        PartnerSites partnerSites = partnerSites(true, "c");
        assertEquals(Optional.empty(), partnerSites.refusal("d"));
        SiteRules rules = partnerSites.rules(List.of(node("n1", "a"), node("n5", "d"), node("n7", "c")));
        assertEquals(0, rules.rank("a", "a"));
        assertEquals(1, rules.rank("a", "c"));
        assertEquals(2, rules.rank("a", "d"));
        assertEquals(1, rules.rank("d", "a"), "other sites decide themselves which guests they accept");
    }

    @Test
    void detachedSiteNeitherSendsNorReceivesPrograms() {
        detached = Set.of("b");
        PartnerSites partnerSites = partnerSites(true, "b", "c");
        assertTrue(partnerSites.refusal("b").orElseThrow().contains("detached"));
        assertEquals(List.of("c"), partnerSites.reportReceivers(List.of("b", "c")));
        List<MemberTable.Row<NodeReport>> rows = List.of(node("n1", "a"), node("n3", "b"), node("n5", "c"));
        assertEquals(
                List.of("n1", "n5"),
                partnerSites.attached(rows).stream().map(MemberTable.Row::name).toList());
        assertEquals(List.of("c"), partnerSites.rules(rows).partners().get("a"));
    }

    @Test
    void detachingAllSitesKeepsTheLocalSiteAttached() {
        detached = Set.of("all");
        PartnerSites partnerSites = partnerSites(true, "b");
        assertFalse(partnerSites.attached("b"));
        assertFalse(partnerSites.attached("never heard of"));
        assertTrue(partnerSites.attached("a"));
    }
}
