package org.fulcrum.runtime.member.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.api.CallTraffic;
import org.fulcrum.runtime.api.PolicySnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.cluster.codec.Reports;
import org.fulcrum.runtime.cluster.message.GuestReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.platform.NodeReading;
import org.junit.jupiter.api.Test;

/** Shows guests from other sites. Their home nodes send no lists of processes to the local site. */
class SnapshotAssemblyTest {
    private static final PolicySnapshot POLICY = new PolicySnapshot("full", 3, Map.of(), 0, "", Instant.EPOCH);

    private static MemberTable.Row<NodeReport> node(String name, String site, GuestReport... guests) {
        NodeReading reading = new NodeReading(4, 2_000, 1, 0, 1.5, 8L << 30, 6L << 30, -1, -1, -1, -1);
        NodeReport report = Reports.node(name)
                .reading(reading)
                .guests(List.of(guests))
                .site(site)
                .build();
        return new MemberTable.Row<>(name, report, 5);
    }

    private static GuestReport guest(String home, int pid, long hereMillis) {
        return new GuestReport(
                new ProcessKey(home, pid), 2, 98.5, 1, 4, 1 << 20, hereMillis, new CallTraffic(120, 65_536, 0.02));
    }

    private static List<ProcessSnapshot> processes(List<MemberTable.Row<NodeReport>> rows) {
        return SnapshotAssembly.of(
                        Instant.EPOCH, "n1", "a", rows, POLICY, Map.of(), report -> "", member -> Optional.empty())
                .processes();
    }

    @Test
    void foreignGuestIsShownWithDataOfItsHost() {
        ProcessSnapshot foreignGuest = processes(List.of(node("n1", "a", guest("n3", 7, 10)), node("n3", "b")))
                .getFirst();
        assertEquals("n3:7 on n1", foreignGuest.key() + " on " + foreignGuest.node());
        assertEquals(98.5, foreignGuest.cpuPercent());
        assertEquals("", foreignGuest.command(), "only the home node knows the command");
        assertEquals(-1, foreignGuest.aliveMillis());
    }

    @Test
    void foreignGuestStaysVisibleWithoutReportsOfItsSite() {
        assertEquals(1, processes(List.of(node("n1", "a", guest("n3", 7, 10)))).size());
    }

    @Test
    void guestReportedByTwoHostsIsShownOnLaterHost() {
        List<ProcessSnapshot> shown =
                processes(List.of(node("n1", "a", guest("n3", 7, 9_000)), node("n2", "a", guest("n3", 7, 40))));
        assertEquals(List.of("n2"), shown.stream().map(ProcessSnapshot::node).toList());
    }

    @Test
    void onlyGuestsFromOtherSitesOnLocalNodesAreAdded() {
        assertEquals(List.of(), processes(List.of(node("n1", "a", guest("n2", 7, 10)), node("n2", "a"))));
        assertEquals(
                List.of(),
                processes(List.of(node("n1", "a"), node("n3", "b", guest("n4", 7, 10)))),
                "guests on nodes of other sites are not shown");
    }
}
