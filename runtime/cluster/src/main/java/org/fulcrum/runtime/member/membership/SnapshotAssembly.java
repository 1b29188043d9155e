package org.fulcrum.runtime.member.membership;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.CallTraffic;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.CpuSnapshot;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.PolicySnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Recommendation;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.api.SiteSnapshot;
import org.fulcrum.runtime.cluster.message.GuestReport;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.balance.Policy;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.platform.NodeReading;

/**
 * Builds a snapshot from the reports of all members. The home node reports the data of a process, except processor
 * time, memory and threads. The node where the body runs measures these three. For a guest from another site, there may
 * be no other data. Does no I/O.
 */
public final class SnapshotAssembly {
    private static final int MAX_ACTIVITIES = 64;

    /** A body, named by the key of its process, and the node that measured the body. */
    private record BodyLocation(ProcessKey key, String node) {}

    private final Map<BodyLocation, GuestReport> guests = new HashMap<>();

    private SnapshotAssembly(List<MemberTable.Row<NodeReport>> rows) {
        for (MemberTable.Row<NodeReport> row : rows) {
            row.report().guests().forEach(guest -> guests.put(new BodyLocation(guest.key(), row.name()), guest));
        }
    }

    /** Returns the snapshot. {@code foreignSites} contains known members of other sites, with their sites. */
    public static ClusterSnapshot of(
            Instant now,
            String self,
            String site,
            List<MemberTable.Row<NodeReport>> rows,
            PolicySnapshot policy,
            Map<String, String> foreignSites,
            Function<NodeReport, String> automation,
            Function<String, Optional<NodeRelease>> releases) {
        SnapshotAssembly assembly = new SnapshotAssembly(rows);
        CpuFeatures allFeatures = CpuBaseline.of(rows).union();
        List<NodeSnapshot> nodes = rows.stream()
                .map(row -> node(self, allFeatures, row, automation.apply(row.report()), releases.apply(row.name())))
                .toList();
        List<ProcessSnapshot> reported = rows.stream()
                .flatMap(row -> row.report().homes().stream().map(home -> assembly.process(row.name(), home)))
                .toList();
        List<ProcessSnapshot> processes = Stream.concat(reported.stream(), assembly.foreignGuests(site, rows, reported))
                .toList();
        List<Recommendation> recommendations = rows.stream()
                .flatMap(row -> row.report().recommendations().stream())
                .toList();
        List<SiteSnapshot> sites = SiteSummary.of(site, rows, Policy.detached(policy.settings()), foreignSites);
        return new ClusterSnapshot(
                now, self, nodes, processes, activities(rows), recommendations, policy, sites, List.of());
    }

    private static NodeSnapshot node(
            String self,
            CpuFeatures allFeatures,
            MemberTable.Row<NodeReport> row,
            String automation,
            Optional<NodeRelease> release) {
        NodeReport report = row.report();
        NodeReading reading = report.reading();
        return new NodeSnapshot(
                row.name(),
                report.address(),
                row.name().equals(self),
                report.observer(),
                reading.cpuCount(),
                reading.cpuMegahertz(),
                reading.speed(),
                reading.load(),
                reading.demand(),
                reading.memoryTotalBytes(),
                reading.memoryAvailableBytes(),
                reading.cpuPressurePercent(),
                reading.memoryPressurePercent(),
                reading.ioPressurePercent(),
                reading.memoryStall(),
                report.guests().size(),
                report.unlistedProcesses(),
                report.observer() ? CpuSnapshot.NONE : cpu(report.cpu(), allFeatures),
                report.availability(),
                report.site(),
                automation,
                release,
                row.ageMillis());
    }

    private static CpuSnapshot cpu(CpuFeatures features, CpuFeatures allFeatures) {
        return new CpuSnapshot(
                features.level(),
                features.words(),
                allFeatures.without(features).words());
    }

    private ProcessSnapshot process(String home, HomeReport h) {
        ProcessKey key = new ProcessKey(home, h.pid());
        GuestReport body = guests.getOrDefault(
                new BodyLocation(key, h.node()),
                new GuestReport(
                        key, h.threads(), h.cpuPercent(), h.demand(), 0, h.residentBytes(), 0, CallTraffic.NONE));
        return new ProcessSnapshot(
                key,
                h.node(),
                h.residency(),
                h.epoch(),
                h.user(),
                h.command(),
                body.threads(),
                body.cpuPercent(),
                body.demand(),
                h.cpuSeconds() + body.cpuSeconds(),
                body.residentBytes(),
                h.aliveMillis(),
                h.moves(),
                h.forwardedCalls(),
                body.calls(),
                h.homecomings(),
                h.lastHomecomingCause(),
                h.lastMove(),
                h.terms());
    }

    /**
     * Returns the guests from other sites that run on local nodes, as their hosts measure them. Home nodes send their
     * lists of processes only within their own site. Without this method, a snapshot would not show all processes on a
     * local node.
     */
    private Stream<ProcessSnapshot> foreignGuests(
            String site, List<MemberTable.Row<NodeReport>> rows, List<ProcessSnapshot> reported) {
        Set<String> localNodes = rows.stream()
                .filter(row -> row.report().site().equals(site))
                .map(MemberTable.Row::name)
                .collect(Collectors.toSet());
        Set<ProcessKey> reportedKeys =
                reported.stream().map(ProcessSnapshot::key).collect(Collectors.toSet());
        Map<ProcessKey, ProcessSnapshot> foreignGuests = new HashMap<>();
        // After a move, two nodes may still report the same guest. The guest runs on the node where it arrived last.
        guests.entrySet().stream()
                .filter(e -> localNodes.contains(e.getKey().node()))
                .filter(e -> !localNodes.contains(e.getKey().key().home())
                        && !reportedKeys.contains(e.getKey().key()))
                .sorted(Comparator.comparingLong(e -> e.getValue().residentMillis()))
                .forEach(e -> foreignGuests.putIfAbsent(
                        e.getKey().key(), foreignGuest(e.getKey().node(), e.getValue())));
        return foreignGuests.values().stream();
    }

    private static ProcessSnapshot foreignGuest(String node, GuestReport body) {
        return new ProcessSnapshot(
                body.key(),
                node,
                Residency.AWAY,
                0,
                "",
                "",
                body.threads(),
                body.cpuPercent(),
                body.demand(),
                body.cpuSeconds(),
                body.residentBytes(),
                -1,
                0,
                0,
                body.calls(),
                0,
                Optional.empty(),
                Optional.empty(),
                ProcessTerms.DEFAULT);
    }

    private static List<Activity> activities(List<MemberTable.Row<NodeReport>> rows) {
        List<Activity> all = new ArrayList<>();
        rows.forEach(row -> row.report().activities().forEach(a -> all.add(a.plusAge(row.ageMillis()))));
        return all.stream()
                .sorted(Comparator.comparingLong(Activity::ageMillis))
                .limit(MAX_ACTIVITIES)
                .toList();
    }
}
