package org.fulcrum.views.priorities;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.SiteSnapshot;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.SnapshotIndex;

/** Describes the relations between the nodes of the local site and the other sites. Does not use JavaFX. */
final class SiteMatrix {
    private SiteMatrix() {}

    /** Returns the names of the other sites, sorted by name. */
    static List<String> otherSites(SnapshotIndex cluster) {
        return cluster.snapshot().sites().stream()
                .filter(site -> !site.local())
                .map(SiteSnapshot::name)
                .sorted()
                .toList();
    }

    /** Returns the local nodes that have answered. */
    static List<NodePartners> localNodes(SnapshotIndex cluster) {
        return cluster.presentNodes().stream()
                .flatMap(node -> cluster.partners(node.name()).stream())
                .toList();
    }

    /** Returns the guests from other sites on a node. */
    static Map<String, List<ProcessSnapshot>> guestsBySite(SnapshotIndex cluster, String node) {
        Map<String, List<ProcessSnapshot>> guests = new TreeMap<>();
        cluster.programsOn(node)
                .forEach(program -> cluster.siteOf(program.key().home())
                        .filter(site -> !cluster.localSite().equals(Optional.of(site)))
                        .ifPresent(site -> guests.computeIfAbsent(site, _ -> new ArrayList<>())
                                .add(program)));
        return guests;
    }

    /** Returns the rank of a site on a node, and the number of its guests there. */
    static String cell(SnapshotIndex cluster, NodePartners node, String site) {
        int guests =
                guestsBySite(cluster, node.node()).getOrDefault(site, List.of()).size();
        boolean isDetached = cluster.snapshot().sites().stream()
                .anyMatch(known -> known.name().equals(site) && !known.attached());
        return (isDetached ? "detached" : rank(node, site))
                + (guests == 0 ? "" : ", " + Formats.quantity(guests, "guest"));
    }

    private static String rank(NodePartners node, String site) {
        int place = node.partners().indexOf(site);
        return place >= 0 ? "rank " + (place + 1) : node.isPublic() ? "last" : "not accepted";
    }

    /** Returns how the nodes of another site rank the local site. */
    static String ownRank(SnapshotIndex cluster, SiteSnapshot other) {
        String local = cluster.localSite().orElse("");
        Map<String, Long> ranks = cluster.nodes().stream()
                .filter(node -> node.site().equals(other.name()))
                .flatMap(node -> cluster.partners(node.name()).stream())
                .collect(Collectors.groupingBy(node -> rank(node, local), TreeMap::new, Collectors.counting()));
        String text = !other.attached()
                ? "detached"
                : ranks.isEmpty()
                        ? "none of its nodes answers"
                        : ranks.entrySet().stream()
                                .map(e -> e.getKey() + " on " + Formats.quantity(e.getValue(), "node"))
                                .collect(Collectors.joining(", "));
        return other.name() + ": " + text + "; " + Formats.quantity(other.localProcessesThere(), "local program")
                + " there";
    }
}
