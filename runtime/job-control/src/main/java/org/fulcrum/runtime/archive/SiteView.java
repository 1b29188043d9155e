package org.fulcrum.runtime.archive;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.cluster.ControlPlane;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.member.membership.Membership;

/**
 * The members of the local site at one moment, as this member knows them.
 *
 * @param members nodes and observers, sorted by name
 * @param inView names of the members that are in the group's view
 */
record SiteView(String self, List<MemberTable.Row<NodeReport>> members, Set<String> inView) {

    /** Number of archivists: the nodes that store the history and copies of all events, and that notice deaths. */
    static final int ARCHIVISTS = 3;

    /** In sites up to this size, a member may open a connection to each node. */
    static final int SMALL_SITE = 32;

    /** News that is older shows that a member may be gone, in milliseconds. */
    static final long RECENT_MILLIS = 4_000;

    static SiteView of(Membership membership, List<MemberTable.Row<NodeReport>> rows) {
        String site = membership.partnerSites().site();
        List<MemberTable.Row<NodeReport>> members =
                rows.stream().filter(row -> row.report().site().equals(site)).toList();
        ControlPlane plane = membership.controlPlane();
        return new SiteView(
                membership.name(),
                members,
                members.stream()
                        .map(MemberTable.Row::name)
                        .filter(plane::isInView)
                        .collect(Collectors.toSet()));
    }

    static SiteView of(Membership membership) {
        return of(membership, membership.clusterState().rows());
    }

    Stream<MemberTable.Row<NodeReport>> nodes() {
        return members.stream().filter(row -> !row.report().observer());
    }

    Stream<MemberTable.Row<NodeReport>> presentNodes() {
        return nodes().filter(row -> inView.contains(row.name()));
    }

    /** Returns the names of the present nodes, sorted. */
    List<String> presentNodeNames() {
        return presentNodes().map(MemberTable.Row::name).toList();
    }

    List<String> archivists() {
        return presentNodeNames().stream().limit(ARCHIVISTS).toList();
    }

    /** Returns this node if it is a present node; else the first present node with recent news. */
    Optional<String> nearestArchive() {
        return presentNodes()
                .min(Comparator.comparingLong(
                        row -> row.name().equals(self) ? 0 : Math.max(RECENT_MILLIS, row.ageMillis())))
                .map(MemberTable.Row::name);
    }

    boolean hearsAnotherMember() {
        return members.stream().anyMatch(row -> !row.name().equals(self) && row.ageMillis() < RECENT_MILLIS);
    }
}
