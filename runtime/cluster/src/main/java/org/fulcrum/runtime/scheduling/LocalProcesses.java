package org.fulcrum.runtime.scheduling;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.cluster.message.GuestReport;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.balance.HomeStay;
import org.fulcrum.runtime.core.balance.ProcessView;
import org.fulcrum.runtime.core.gossip.MemberTable;

/**
 * Lists the processes that run on this node, as input for the balance: its own processes that are at home, and its
 * guests. The report of a guest's home node contains the owner and the class of the guest, and whether nodes may move
 * the guest automatically. Not thread-safe.
 */
final class LocalProcesses {
    private static final String NOT_REPORTED = "its home node has not reported it yet";
    private static final String LEAVING = "it is already moving";
    private static final String ARRIVING = "it has just arrived";
    private static final String NO_AUTOMATIC_MOVES =
            "load balancing is switched off for it, by `fulcrum run --no-auto` or `fulcrum class`";

    private final String self;
    private final String site;
    private final LongSupplier clockMillis;
    private final Map<ProcessKey, Arrival> arrivals = new HashMap<>();

    /** The number of homecomings reveals a process that left and came back between two reports. */
    private record Arrival(long atMillis, int homecomings) {}

    LocalProcesses(String self, String site, LongSupplier clockMillis) {
        this.self = self;
        this.site = site;
        this.clockMillis = clockMillis;
    }

    /**
     * Returns the processes that run on this node.
     *
     * @param own latest report of this node
     * @param rows reports of all known members
     * @param estimates knows which processes recently could not move
     */
    List<ProcessView> list(NodeReport own, List<MemberTable.Row<NodeReport>> rows, PeerEstimates estimates) {
        List<ProcessView> processes = new ArrayList<>();
        for (HomeReport home : own.homes()) {
            if (home.node().equals(self) && home.residency() != Residency.LOST) {
                ProcessKey key = new ProcessKey(self, home.pid());
                boolean settled = home.residency() == Residency.AT_HOME;
                String stayReason = stayReason(key, home, settled, estimates);
                long residentMillis = residentMillis(key, home.homecomings());
                if (stayReason.isEmpty()) {
                    stayReason = estimates.tie(key).orElse(HomeStay.reason(home.homecomings(), residentMillis));
                }
                processes.add(NodeViews.processView(
                        key,
                        site,
                        Optional.of(home),
                        Optional.empty(),
                        residentMillis,
                        stayReason,
                        estimates.missingFileBytes(key)));
            }
        }
        Map<String, Map<Integer, HomeReport>> homesByNode = new HashMap<>();
        for (GuestReport guest : own.guests()) {
            ProcessKey key = guest.key();
            Optional<NodeReport> homeNode = NodeViews.reportOf(key.home(), rows);
            Optional<HomeReport> home = homeNode.map(node -> homesByNode
                    .computeIfAbsent(node.name(), name -> byPid(node))
                    .get(key.pid()));
            String stayReason = home.map(h -> stayReason(key, h, h.residency() == Residency.AWAY, estimates))
                    .orElse(NOT_REPORTED);
            processes.add(NodeViews.processView(
                    key,
                    homeNode.map(NodeReport::site).orElse(site),
                    home,
                    Optional.of(guest),
                    residentMillis(key, 0),
                    stayReason,
                    0));
        }
        Set<String> ids = new HashSet<>();
        processes.forEach(process -> ids.add(process.id()));
        arrivals.keySet().removeIf(key -> !ids.contains(key.toString()));
        return processes;
    }

    private long residentMillis(ProcessKey key, int homecomings) {
        long now = clockMillis.getAsLong();
        Arrival arrival = arrivals.get(key);
        if (arrival == null || arrival.homecomings() != homecomings) {
            arrival = new Arrival(now, homecomings);
            arrivals.put(key, arrival);
        }
        return now - arrival.atMillis();
    }

    /** Returns whether a listed process is on its way to another node. */
    static boolean isLeaving(ProcessView process) {
        return process.stayReason().equals(LEAVING);
    }

    private String stayReason(ProcessKey key, HomeReport home, boolean settled, PeerEstimates estimates) {
        if (!settled) {
            return home.node().equals(self) ? LEAVING : ARRIVING;
        }
        return home.terms().automatic() ? estimates.stayReason(key.toString()).orElse("") : NO_AUTOMATIC_MOVES;
    }

    private static Map<Integer, HomeReport> byPid(NodeReport report) {
        return report.homes().stream()
                .collect(Collectors.toMap(HomeReport::pid, home -> home, (first, second) -> first));
    }
}
