package org.fulcrum.runtime.member.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.api.Policies;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.cluster.codec.Reports;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.gossip.GossipEntry;
import org.fulcrum.runtime.platform.NodeReading;
import org.junit.jupiter.api.Test;

/** Combines the figures of members, which arrive by gossip, with the lists that each member sends itself. */
class ClusterStateTest {
    private final List<String> removedMembers = new ArrayList<>();
    private final ClusterState clusterState =
            new ClusterState("n1", "a", Policies::defaultPolicy, member -> Optional.empty(), removedMembers::add);

    private static NodeReport report(long incarnation, long sequence, double load) {
        HomeReport home = Reports.home("n2", 100).build();
        Activity activity = new Activity(
                1, new ProcessKey("n2", 100), "n2", "n3", MovePhase.STREAM, 1, 2, 10, Optional.empty(), "");
        return Reports.node("n2")
                .incarnation(incarnation)
                .sequence(sequence)
                .address("10.0.0.2:7801")
                .reading(new NodeReading(2, 2000, 1, load, 0, 1L << 33, 1L << 32, -1, -1, -1, -1))
                .homes(List.of(home))
                .activities(List.of(activity))
                .build();
    }

    private void receiveGossip(NodeReport r, long ageMillis) {
        clusterState.receiveGossip(List.of(new GossipEntry<>(
                r.name(), r.incarnation(), r.sequence(), r.changes(), ageMillis, Optional.of(r.withoutLists()))));
    }

    private NodeReport knownReport() {
        return clusterState.rows().getFirst().report();
    }

    @Test
    void gossipBringsTheNumberOfProcessesButNoLists() {
        receiveGossip(report(1, 1, 0.5), 3_000);
        assertEquals(List.of(), knownReport().homes());
        assertEquals(1, knownReport().unlistedProcesses());
        assertTrue(clusterState.rows().getFirst().ageMillis() >= 3_000);
        assertEquals(List.of("n2"), clusterState.membersWithListsOlderThan(ListFetcher.STALE_MILLIS));
    }

    @Test
    void listsAreKeptWhenNewerFiguresArrive() {
        clusterState.receiveNews(report(1, 1, 0.5));
        receiveGossip(report(1, 5, 1.5), 0);
        assertEquals(1.5, knownReport().reading().load());
        assertEquals(100, knownReport().homes().getFirst().pid());
        assertEquals(0, knownReport().unlistedProcesses());
        // On a paused machine, the lists can be some seconds old. Missing lists count as much older.
        assertEquals(List.of(), clusterState.membersWithListsOlderThan(10 * ListFetcher.STALE_MILLIS));
        assertTrue(clusterState.homeReport("n2", 100).isPresent());
    }

    @Test
    void moveIsAtLeastAsOldAsItsReport() {
        clusterState.receiveNews(report(1, 1, 0.5));
        receiveGossip(report(1, 2, 0.5), 0);
        assertTrue(knownReport().activities().getFirst().ageMillis() >= 10);
    }

    @Test
    void listsAreDroppedWhenTheirMemberRestarts() {
        clusterState.receiveNews(report(1, 1, 0.5));
        receiveGossip(report(2, 1, 0.5), 0);
        assertEquals(List.of(), knownReport().homes());
        assertEquals(List.of(), removedMembers, "the new runtime may already be answering questions");
    }

    @Test
    void delayedOlderReportDoesNotReplaceNewerLists() {
        clusterState.receiveNews(report(1, 5, 0.5));
        clusterState.receiveNews(Reports.node("n2").sequence(4).build());
        assertEquals(1, knownReport().homes().size());
    }

    @Test
    void farewellRemovesMemberAndCallsTheListener() {
        clusterState.receiveNews(report(1, 1, 0.5));
        clusterState.receiveNews(new ControlMessage.Farewell("n2", 1));
        assertEquals(List.of(), clusterState.rows());
        assertEquals(List.of("n2"), removedMembers);
    }

    @Test
    void farewellAboutThisMemberRaisesItsMinIncarnation() {
        clusterState.receiveGossip(List.of(GossipEntry.farewell("n1", 500)));
        assertEquals(0, clusterState.minIncarnation(), "a farewell has no effect before this member's first report");
        NodeReport own = new ObserverReport("n1", "a", 400).report(1);
        clusterState.updateOwnReport(own);
        clusterState.receiveGossip(List.of(GossipEntry.farewell("n1", 500)));
        assertEquals(501, clusterState.minIncarnation());
    }

    @Test
    void memberThatHasLeftDoesNotContradictItsFarewell() {
        clusterState.updateOwnReport(new ObserverReport("n1", "a", 400).report(1));
        clusterState.setDeparted(true);
        clusterState.receiveGossip(List.of(GossipEntry.farewell("n1", 400)));
        assertEquals(0, clusterState.minIncarnation());
    }

    @Test
    void gossipWindowContainsNoLists() {
        clusterState.receiveNews(report(1, 1, 0.5));
        assertEquals(
                List.of(),
                clusterState.gossipWindow().getFirst().report().orElseThrow().homes());
    }
}
