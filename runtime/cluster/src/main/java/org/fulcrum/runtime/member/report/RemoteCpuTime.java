package org.fulcrum.runtime.member.report;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.cluster.message.GuestReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.move.process.ProcessStatus;

/**
 * Adds up the processor time that this node's processes have used on hosts that they have left. A host reports only the
 * time since a body arrived there, and forgets the body when it leaves. The sum uses the last report of each host, so
 * up to 1 s per host is missing. Not thread-safe.
 */
final class RemoteCpuTime {
    private final Supplier<List<MemberTable.Row<NodeReport>>> members;
    private Map<ProcessKey, CpuTime> previous = Map.of();

    /**
     * The processor time of one process on other nodes.
     *
     * @param epoch epoch of the current body
     * @param currentSeconds time that the current body has used, seconds
     * @param earlierSeconds time that earlier bodies have used, seconds
     */
    private record CpuTime(long epoch, double currentSeconds, double earlierSeconds) {}

    /** Creates the sum. {@code members} returns the latest reports of all members. */
    RemoteCpuTime(Supplier<List<MemberTable.Row<NodeReport>>> members) {
        this.members = members;
    }

    /** Updates the times from the latest reports. */
    void measure(String self, List<ProcessStatus> homes) {
        boolean anyAway = homes.stream().anyMatch(home -> !home.node().equals(self));
        Map<String, Map<ProcessKey, Double>> secondsByHost = anyAway ? reportedSeconds(self) : Map.of();
        Map<ProcessKey, CpuTime> current = new HashMap<>();
        for (ProcessStatus home : homes) {
            CpuTime last = previous.getOrDefault(home.key(), new CpuTime(home.epoch(), 0, 0));
            CpuTime updated = home.epoch() == last.epoch
                    ? last
                    : new CpuTime(home.epoch(), 0, last.earlierSeconds + last.currentSeconds);
            double reportedSeconds =
                    secondsByHost.getOrDefault(home.node(), Map.of()).getOrDefault(home.key(), 0.0);
            current.put(
                    home.key(),
                    new CpuTime(
                            updated.epoch, Math.max(updated.currentSeconds, reportedSeconds), updated.earlierSeconds));
        }
        previous = current;
    }

    private Map<String, Map<ProcessKey, Double>> reportedSeconds(String self) {
        Map<String, Map<ProcessKey, Double>> byHost = new HashMap<>();
        for (MemberTable.Row<NodeReport> row : members.get()) {
            for (GuestReport guest : row.report().guests()) {
                if (guest.key().home().equals(self)) {
                    byHost.computeIfAbsent(row.name(), host -> new HashMap<>()).put(guest.key(), guest.cpuSeconds());
                }
            }
        }
        return byHost;
    }

    /** Returns the processor time that a process has used on hosts that it has left, seconds. */
    double secondsOnFormerHosts(ProcessKey process) {
        CpuTime time = previous.get(process);
        return time == null ? 0 : time.earlierSeconds;
    }
}
