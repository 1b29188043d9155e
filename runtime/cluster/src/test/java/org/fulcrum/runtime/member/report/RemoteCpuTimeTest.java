package org.fulcrum.runtime.member.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.CallTraffic;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.cluster.codec.Reports;
import org.fulcrum.runtime.cluster.message.GuestReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.move.process.ProcessStatus;
import org.junit.jupiter.api.Test;

/** Adds up the processor time that a process has used on several hosts. */
class RemoteCpuTimeTest {
    private static final ProcessKey KEY = new ProcessKey("n1", 100);

    private final List<MemberTable.Row<NodeReport>> rows = new ArrayList<>();
    private final RemoteCpuTime remoteCpuTime = new RemoteCpuTime(() -> rows);

    /** Reports {@code cpuSeconds} from a node. Returns the process's time on its former hosts, in seconds. */
    private double measureOn(String node, long epoch, double cpuSeconds) {
        rows.clear();
        GuestReport guest = new GuestReport(KEY, 1, 100, 1, cpuSeconds, 4096, 1_000, CallTraffic.NONE);
        NodeReport report = Reports.node(node).guests(List.of(guest)).build();
        rows.add(new MemberTable.Row<>(node, report, 0));
        remoteCpuTime.measure("n1", List.of(home(node, epoch)));
        return remoteCpuTime.secondsOnFormerHosts(KEY);
    }

    private static ProcessStatus home(String node, long epoch) {
        Residency residency = node.equals("n1") ? Residency.AT_HOME : Residency.AWAY;
        return new ProcessStatus(
                KEY,
                0,
                node,
                residency,
                epoch,
                (int) epoch,
                0,
                0,
                Optional.empty(),
                Optional.empty(),
                ProcessTerms.DEFAULT,
                "");
    }

    @Test
    void timesOnAllFormerHostsAreAddedUp() {
        assertEquals(0, measureOn("n1", 0, 99));
        assertEquals(0, measureOn("n2", 1, 5));
        assertEquals(0, measureOn("n2", 1, 20));
        assertEquals(20, measureOn("n3", 2, 3));
        assertEquals(23, measureOn("n1", 3, 99));
        assertEquals(23, measureOn("n2", 4, 1));
    }

    @Test
    void timeOfEndedProcessIsRemoved() {
        measureOn("n2", 1, 20);
        measureOn("n3", 2, 3);
        remoteCpuTime.measure("n1", List.of());
        assertEquals(0, remoteCpuTime.secondsOnFormerHosts(KEY));
    }
}
