package org.fulcrum.runtime.member.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.api.CallTraffic;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.SiteSnapshot;
import org.fulcrum.runtime.cluster.codec.Reports;
import org.fulcrum.runtime.cluster.message.GuestReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.platform.NodeReading;
import org.junit.jupiter.api.Test;

/** Summarizes the reports of members for each site. */
class SiteSummaryTest {
    private static MemberTable.Row<NodeReport> node(
            String name, String site, long ageMillis, List<GuestReport> guests, String... partners) {
        NodeReading reading = new NodeReading(4, 2_000, 1, 0, 1.5, 8L << 30, 6L << 30, -1, -1, -1, -1);
        NodeReport report = Reports.node(name)
                .reading(reading)
                .guests(guests)
                .site(site)
                .partners(List.of(partners))
                .build();
        return new MemberTable.Row<>(name, report, ageMillis);
    }

    private static GuestReport guest(String home) {
        return new GuestReport(new ProcessKey(home, 7), 1, 0, 1, 0, 1 << 20, 10, CallTraffic.NONE);
    }

    private static List<SiteSnapshot> summaries(Set<String> detached) {
        return SiteSummary.of(
                "a",
                List.of(
                        node("n1", "a", 5, List.of(guest("n3")), "c", "b"),
                        node("n2", "a", 7, List.of(), "b"),
                        node("n3", "b", 900, List.of()),
                        node("n4", "b", 1_200, List.of())),
                detached,
                Map.of());
    }

    @Test
    void localSiteComesFirstThenPartnersByPriority() {
        List<SiteSnapshot> sites = summaries(Set.of());
        assertEquals(
                List.of("a", "b", "c"), sites.stream().map(SiteSnapshot::name).toList());
        assertEquals(Optional.of(0), sites.get(0).priority());
        assertEquals(Optional.of(1), sites.get(1).priority());
        assertEquals(-1, sites.get(2).ageMillis(), "no node of site c has sent a report");
        assertEquals(0, sites.get(2).nodes());
    }

    @Test
    void siteFiguresAddUpTheFiguresOfItsNodes() {
        SiteSnapshot b = summaries(Set.of()).get(1);
        assertEquals(2, b.nodes());
        assertEquals(8, b.cpuCount());
        assertEquals(3, b.demand());
        assertEquals(16L << 30, b.memoryTotalBytes());
        assertEquals(900, b.ageMillis());
        assertEquals(1, b.guestsHere());
        assertEquals(0, b.localProcessesThere());
    }

    @Test
    void guestsOfDetachedSiteAreStillCounted() {
        SiteSnapshot b = SiteSummary.of(
                        "a", List.of(node("n1", "a", 5, List.of(guest("n3")), "b")), Set.of("b"), Map.of("n3", "b"))
                .get(1);
        assertEquals(-1, b.ageMillis());
        assertEquals(1, b.guestsHere());
    }

    @Test
    void conflictingPartnerListsAreReported() {
        assertEquals(
                Optional.of("priority 1 on n2; priority 2 on n1"),
                summaries(Set.of()).get(1).conflict());
    }

    @Test
    void siteIsAttachedUnlessDetachedByNameOrByAll() {
        assertTrue(summaries(Set.of("b")).get(0).attached());
        assertFalse(summaries(Set.of("b")).get(1).attached());
        assertTrue(summaries(Set.of("b")).get(2).attached());
        assertFalse(summaries(Set.of("all")).get(2).attached());
    }
}
