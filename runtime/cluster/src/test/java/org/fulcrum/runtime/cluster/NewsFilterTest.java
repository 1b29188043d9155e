package org.fulcrum.runtime.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.cluster.codec.Reports;
import org.fulcrum.runtime.cluster.group.ConsoleAddress;
import org.fulcrum.runtime.cluster.group.MemberDirectory;
import org.fulcrum.runtime.cluster.message.AddressedEntry;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.gossip.GossipEntry;
import org.fulcrum.runtime.member.membership.ObserverReport;
import org.jgroups.Address;
import org.jgroups.protocols.relay.SiteUUID;
import org.jgroups.util.UUID;
import org.junit.jupiter.api.Test;

/** Which news from other sites is accepted. */
class NewsFilterTest {
    private static final Address GATEWAY_OF_B = new SiteUUID(new UUID(1, 2), "n3", "b");

    private final MemberDirectory directory = new MemberDirectory("a", true);
    private Set<String> detached = Set.of();
    private final NewsFilter filter = new NewsFilter("a", directory, site -> !detached.contains(site));

    private static AddressedEntry entry(String name, String site) {
        NodeReport report = Reports.node(name).site(site).build();
        return new AddressedEntry(
                new GossipEntry<>(name, 1, 1, 0, 0, Optional.of(report)), new UUID(7, name.hashCode()));
    }

    private List<String> acceptedNames(Address from, AddressedEntry... window) {
        return filter.acceptedEntries(from, List.of(window)).stream()
                .map(e -> e.gossipEntry().name())
                .toList();
    }

    @Test
    void otherSiteMayReportOnlyItsOwnMembers() {
        AddressedEntry[] window = {entry("n3", "b"), entry("n1", "a"), entry("n9", "c"), entry("n4", "b")};
        assertEquals(List.of("n3", "n4"), acceptedNames(GATEWAY_OF_B, window));
        Address localMember = new SiteUUID(new UUID(3, 4), "n2", "a");
        assertEquals(
                List.of("n3", "n1", "n9", "n4"),
                acceptedNames(localMember, window),
                "entries from a local member are not filtered");
    }

    @Test
    void foreignMemberWithNameOfLocalMemberIsIgnored() {
        directory.storeSender(Reports.node("n2").build(), new SiteUUID(new UUID(3, 4), "n2", "a"));
        directory.storeSender(Reports.node("n3").build(), GATEWAY_OF_B);
        assertEquals(List.of("n3"), acceptedNames(GATEWAY_OF_B, entry("n2", "b"), entry("n3", "b")));
    }

    @Test
    void reportsOfDetachedSiteAreIgnored() {
        detached = Set.of("b");
        assertEquals(List.of(), acceptedNames(GATEWAY_OF_B, entry("n3", "b")));
    }

    @Test
    void addressesContainTheSiteIfTheGroupHasARelay() {
        assertEquals(Optional.of("b"), directory.otherSite(filter.address(entry("n3", "b"))));
        assertEquals(Optional.empty(), directory.otherSite(filter.address(entry("n1", "a"))));
        MemberDirectory withoutRelay = new MemberDirectory("a", false);
        assertEquals(
                new UUID(7, 7),
                withoutRelay.address(new UUID(7, 7), "n1", "a"),
                "no site in the address without a relay");
    }

    @Test
    void addressFromTheGroupViewIsPreferred() {
        MemberDirectory withoutRelay = new MemberDirectory("a", false);
        SiteUUID console = new SiteUUID(new UUID(7, 7), "console", "a");
        withoutRelay.setView(Set.of(console, new UUID(8, 8)));
        assertSame(
                console,
                withoutRelay.address(new UUID(7, 7), "console", "a"),
                "the address of a console always has a site");
        assertEquals(new UUID(8, 8), withoutRelay.address(new UUID(8, 8), "n1", "a"));
    }

    @Test
    void onlyLocalSiteIsReachableWithoutRelay() {
        MemberDirectory withoutRelay = new MemberDirectory("a", false);
        assertTrue(withoutRelay.canReach(withoutRelay.address(new UUID(7, 7), "n1", "a")));
        assertFalse(withoutRelay.canReach(withoutRelay.address(new UUID(7, 7), "n3", "b")));
        assertTrue(directory.canReach(directory.address(new UUID(7, 7), "n3", "b")));
    }

    @Test
    void consoleMayReportOnlyItselfAsAnObserver() {
        Address console = new SiteUUID(ConsoleAddress.create(), "desk", "a");
        directory.storeSender(Reports.node("n2").build(), new SiteUUID(new UUID(3, 4), "n2", "a"));
        assertTrue(filter.accepts(console, new ObserverReport("desk", "a", 1).report(1)));
        assertFalse(filter.accepts(console, new ObserverReport("n2", "a", 1).report(1)));
        assertFalse(filter.accepts(console, Reports.node("desk").site("a").build()));
        assertEquals(List.of(), acceptedNames(console, entry("n7", "a")));
        assertFalse(filter.acceptsFarewell(console, "n2"));
        assertFalse(directory.isLocalNode(console));
    }

    @Test
    void otherSiteCannotSpeakForAThirdSite() {
        directory.storeSender(Reports.node("n9").build(), new SiteUUID(new UUID(3, 4), "n9", "c"));
        assertEquals(List.of(), acceptedNames(GATEWAY_OF_B, entry("n9", "b")));
        assertFalse(filter.acceptsFarewell(GATEWAY_OF_B, "n9"));
        assertFalse(directory.isLocalNode(GATEWAY_OF_B));
    }

    @Test
    void nameOfALocalNodeStaysReservedAfterItsFarewell() {
        directory.storeSender(Reports.node("n2").build(), new SiteUUID(new UUID(3, 4), "n2", "a"));
        directory.remove("n2", Long.MAX_VALUE);
        assertEquals(List.of(), acceptedNames(GATEWAY_OF_B, entry("n2", "b")));
        assertEquals(List.of(), acceptedNames(new SiteUUID(new UUID(5, 6), "n5", "a"), entry("n2", "b")));
    }
}
