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

    /** Returns the priority of a site on a node, and the number of its guests there. */
    static String cell(SnapshotIndex cluster, NodePartners node, String site) {
        int guests =
                guestsBySite(cluster, node.node()).getOrDefault(site, List.of()).size();
        boolean isDetached = cluster.snapshot().sites().stream()
                .anyMatch(known -> known.name().equals(site) && !known.attached());
        return (isDetached ? "detached" : priority(node, site))
                + (guests == 0 ? "" : ", " + Formats.quantity(guests, "guest"));
    }

    private static String priority(NodePartners node, String site) {
        int place = node.partners().indexOf(site);
        return place >= 0 ? "priority " + (place + 1) : node.isPublic() ? "last" : "not accepted";
    }

    /** Returns the priority of the local site on the nodes of another site. */
    static String ownPriority(SnapshotIndex cluster, SiteSnapshot other) {
        String local = cluster.localSite().orElse("");
        Map<String, Long> counts = cluster.nodes().stream()
                .filter(node -> node.site().equals(other.name()))
                .flatMap(node -> cluster.partners(node.name()).stream())
                .collect(Collectors.groupingBy(node -> priority(node, local), TreeMap::new, Collectors.counting()));
        return !other.attached()
                ? "detached"
                : counts.isEmpty()
                        ? "none of its nodes answers"
                        : counts.entrySet().stream()
                                .map(e -> e.getKey() + " on " + Formats.quantity(e.getValue(), "node"))
                                .collect(Collectors.joining(", ", local + " there: ", ""));
    }
}
