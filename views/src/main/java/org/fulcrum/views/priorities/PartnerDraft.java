package org.fulcrum.views.priorities;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.SnapshotIndex;

/**
 * An order of sites that the user is editing. Immutable.
 *
 * @param partners the accepted sites, in order of preference
 * @param others the remaining known sites
 * @param isPublic whether the remaining sites are accepted too, after the partners
 */
record PartnerDraft(List<String> partners, List<String> others, boolean isPublic) {
    /** Stands between the partners and the others in {@link #lines}. */
    static final String BORDER = "";

    static PartnerDraft of(NodePartners node, SnapshotIndex cluster) {
        return new PartnerDraft(
                node.partners(),
                SiteMatrix.otherSites(cluster).stream()
                        .filter(site -> !node.partners().contains(site))
                        .toList(),
                node.isPublic());
    }

    /** Returns the partners, the border, and the other sites. */
    List<String> lines() {
        return Stream.of(partners, List.of(BORDER), others)
                .flatMap(List::stream)
                .toList();
    }

    /** Returns a copy in which a site has another place among the {@link #lines}. */
    PartnerDraft moved(String site, int place) {
        List<String> lines = new ArrayList<>(lines());
        lines.remove(site);
        lines.add(Math.clamp(place, 0, lines.size()), site);
        int border = lines.indexOf(BORDER);
        return new PartnerDraft(
                List.copyOf(lines.subList(0, border)), List.copyOf(lines.subList(border + 1, lines.size())), isPublic);
    }

    boolean isUsedBy(NodePartners node) {
        return partners.equals(node.partners()) && isPublic == node.isPublic();
    }

    /** Returns the changes of the policy for some nodes. No nodes stand for all nodes. */
    Map<String, String> changes(List<String> nodes) {
        Map<String, String> changes = NodePartners.changes(NodePartners.PARTNERS, NodePartners.value(partners), nodes);
        changes.putAll(NodePartners.changes(NodePartners.PUBLIC, isPublic ? "yes" : "no", nodes));
        return changes;
    }

    /** Returns what this order would do to the guests of some nodes, one line each. */
    List<String> preview(SnapshotIndex cluster, List<NodePartners> nodes) {
        List<String> lines = new ArrayList<>();
        for (NodePartners node : nodes) {
            SiteMatrix.guestsBySite(cluster, node.node()).forEach((site, guests) -> {
                String names = guests.stream()
                                .limit(3)
                                .map(guest -> guest.key().toString())
                                .collect(Collectors.joining(", "))
                        + (guests.size() > 3 ? ", …" : "");
                String subject = Formats.quantity(guests.size(), "guest") + " of " + site + " on " + node.node() + " ("
                        + names + ")";
                if (!isPublic && !partners.contains(site)) {
                    lines.addFirst(subject + " must leave now.");
                } else if (!preferredTo(site, node.partners()).containsAll(preferredTo(site, partners))) {
                    lines.add(subject + " must leave when " + String.join(" or ", preferredTo(site, partners))
                            + " needs the node.");
                }
            });
        }
        return lines;
    }

    private static List<String> preferredTo(String site, List<String> order) {
        return order.contains(site) ? order.subList(0, order.indexOf(site)) : order;
    }
}
