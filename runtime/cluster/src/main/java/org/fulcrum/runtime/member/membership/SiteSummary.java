package org.fulcrum.runtime.member.membership;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.SiteSnapshot;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.balance.Policy;
import org.fulcrum.runtime.core.gossip.MemberTable;

/**
 * Summarizes the reports of all members for each site. The local site comes first, and then the partners in order of
 * priority. Does no I/O.
 */
final class SiteSummary {
    private final String localSite;
    private final List<MemberTable.Row<NodeReport>> rows;
    private final Set<String> detached;
    private final Map<String, String> siteOf = new HashMap<>();
    private final Map<String, List<String>> partnerLists = new TreeMap<>();

    private SiteSummary(
            String localSite,
            List<MemberTable.Row<NodeReport>> rows,
            Set<String> detached,
            Map<String, String> foreignSites) {
        this.localSite = localSite;
        this.rows = rows;
        this.detached = detached;
        siteOf.putAll(foreignSites);
        for (MemberTable.Row<NodeReport> row : rows) {
            siteOf.put(row.name(), row.report().site());
            if (row.report().site().equals(localSite)
                    && !row.report().partners().isEmpty()) {
                partnerLists.put(row.name(), row.report().partners());
            }
        }
    }

    /**
     * Returns the summaries of all known sites. {@code foreignSites} contains known members of other sites, with their
     * sites.
     */
    static List<SiteSnapshot> of(
            String localSite,
            List<MemberTable.Row<NodeReport>> rows,
            Set<String> detached,
            Map<String, String> foreignSites) {
        return new SiteSummary(localSite, rows, detached, foreignSites).sites();
    }

    private List<SiteSnapshot> sites() {
        Set<String> names = new LinkedHashSet<>();
        names.add(localSite);
        partnerLists.values().forEach(names::addAll);
        rows.forEach(row -> names.add(row.report().site()));
        detached.stream().filter(name -> !name.equals(Policy.ALL_SITES)).forEach(names::add);
        names.remove("");
        return names.stream()
                .map(this::site)
                .sorted(Comparator.<SiteSnapshot>comparingInt(s -> s.priority().orElse(Integer.MAX_VALUE))
                        .thenComparing(SiteSnapshot::name))
                .toList();
    }

    private SiteSnapshot site(String name) {
        List<MemberTable.Row<NodeReport>> siteRows = rows.stream()
                .filter(row -> row.report().site().equals(name) && !row.report().observer())
                .toList();
        List<NodeReport> nodes = siteRows.stream().map(MemberTable.Row::report).toList();
        boolean isLocal = name.equals(localSite);
        return new SiteSnapshot(
                name,
                isLocal,
                priority(name),
                isLocal || !Policy.isDetached(detached, name),
                nodes.size(),
                nodes.stream().mapToDouble(n -> n.reading().cpuCount()).sum(),
                nodes.stream().mapToDouble(n -> n.reading().demand()).sum(),
                nodes.stream().mapToLong(n -> n.reading().memoryTotalBytes()).sum(),
                nodes.stream()
                        .mapToLong(n -> n.reading().memoryAvailableBytes())
                        .sum(),
                isLocal ? 0 : guestsOf(name),
                isLocal ? 0 : localProcessesAt(name),
                siteRows.stream().mapToLong(MemberTable.Row::ageMillis).min().orElse(-1),
                isLocal ? Optional.empty() : conflict(name));
    }

    /**
     * Returns the number of a site's processes that run on local nodes. Only the reports of local nodes are used,
     * because a detached site sends no reports.
     */
    private int guestsOf(String name) {
        return (int) localRows()
                .flatMap(row -> row.report().guests().stream())
                .filter(guest -> name.equals(siteOf.get(guest.key().home())))
                .count();
    }

    private int localProcessesAt(String name) {
        return (int) localRows()
                .flatMap(row -> row.report().homes().stream())
                .filter(process -> name.equals(siteOf.get(process.node())))
                .count();
    }

    private Stream<MemberTable.Row<NodeReport>> localRows() {
        return rows.stream().filter(row -> row.report().site().equals(localSite));
    }

    private Optional<Integer> priority(String name) {
        if (name.equals(localSite)) {
            return Optional.of(0);
        }
        return partnerLists.values().stream()
                .filter(list -> list.contains(name))
                .map(list -> list.indexOf(name) + 1)
                .min(Integer::compare);
    }

    /**
     * Returns a text if local nodes give a site different priorities. This is allowed, because each node has its own
     * list of partners. But the difference may also be a mistake, so people should see the text.
     */
    private Optional<String> conflict(String name) {
        Map<Integer, List<String>> ranks = new TreeMap<>();
        partnerLists.forEach((node, list) -> {
            if (list.contains(name)) {
                ranks.computeIfAbsent(list.indexOf(name) + 1, r -> new ArrayList<>())
                        .add(node);
            }
        });
        return ranks.size() < 2
                ? Optional.empty()
                : Optional.of(ranks.entrySet().stream()
                        .map(e -> "priority " + e.getKey() + " on " + String.join(", ", e.getValue()))
                        .collect(Collectors.joining("; ")));
    }
}
