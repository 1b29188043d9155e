package org.fulcrum.runtime.scheduling;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.balance.Policy;
import org.fulcrum.runtime.core.balance.SiteRules;
import org.fulcrum.runtime.core.gossip.MemberTable;

/**
 * Relations of this node to other sites (paper §2.3): which sites may send guests, which guests have priority, and
 * which sites are detached. Other sites decide which guests they accept. A site sends reports about its nodes to this
 * site only if it accepts guests from this site. Thread-safe.
 */
public final class PartnerSites {
    private final String site;
    private volatile List<String> configuredPartners;
    private volatile boolean isConfiguredPublic;
    private final Supplier<Orders> orders;

    /**
     * The orders of people for this node.
     *
     * @param detached names of the sites that are detached, or {@link Policy#ALL_SITES}
     * @param partners replaces the configured partners
     * @param isPublic replaces the configured acceptance of all sites
     * @param by the person who has changed one of these values last
     */
    public record Orders(Set<String> detached, Optional<List<String>> partners, Optional<Boolean> isPublic, String by) {
        /** The orders before the first one. */
        public static final Orders NONE = new Orders(Set.of(), Optional.empty(), Optional.empty(), "");

        boolean replaceConfiguration() {
            return partners.isPresent() || isPublic.isPresent();
        }
    }

    /**
     * Creates the relations of a node.
     *
     * @param site site of the node
     * @param partners sites whose guests the node accepts, in order of preference
     * @param acceptsAllSites whether the node also accepts guests of all other sites, with lower priority than those of
     *     its partners
     * @param orders returns the current orders
     */
    public PartnerSites(String site, List<String> partners, boolean acceptsAllSites, Supplier<Orders> orders) {
        this.site = site;
        configuredPartners = List.copyOf(partners);
        isConfiguredPublic = acceptsAllSites;
        this.orders = orders;
    }

    /** Replaces the configured sites. Guests that are already here stay. */
    public void setPartners(List<String> newPartners, boolean allSites) {
        configuredPartners = List.copyOf(newPartners);
        isConfiguredPublic = allSites;
    }

    /** Returns the local site. */
    public String site() {
        return site;
    }

    /** Returns the sites whose guests this node accepts, in order of preference. */
    public List<String> partners() {
        return orders.get().partners().orElse(configuredPartners);
    }

    private boolean isPublic() {
        return orders.get().isPublic().orElse(isConfiguredPublic);
    }

    private boolean accepts(String other) {
        return other.equals(site) || isPublic() || partners().contains(other);
    }

    /** Returns whether an order excludes the guests of a site, so that they must leave. */
    boolean isDismissed(String other) {
        return orders.get().replaceConfiguration() && !accepts(other);
    }

    /** Returns the person who has given the latest order about sites; may be empty. */
    String orderedBy() {
        return orders.get().by();
    }

    /** Describes the partners of this node. Another site learns only its own rank. */
    public NodePartners describe(String node, String reader) {
        boolean isLocal = reader.equals(site);
        return new NodePartners(
                node,
                site,
                partners().stream()
                        .map(name -> isLocal || name.equals(reader) ? name : "")
                        .toList(),
                isPublic(),
                isLocal && orders.get().replaceConfiguration());
    }

    /** Returns whether a site is attached. The local site is always attached. */
    public boolean attached(String other) {
        return other.equals(site) || !Policy.isDetached(orders.get().detached(), other);
    }

    /**
     * Returns the sites that receive reports about nodes of the local site. These are all reachable sites that may send
     * guests to this node.
     *
     * @param reachable the sites that are reachable now
     */
    public List<String> reportReceivers(Collection<String> reachable) {
        return reachable.stream()
                .filter(s -> !s.equals(site) && attached(s) && accepts(s))
                .toList();
    }

    /** Returns the members that belong to attached sites. */
    public List<MemberTable.Row<NodeReport>> attached(List<MemberTable.Row<NodeReport>> rows) {
        return rows.stream().filter(row -> attached(row.report().site())).toList();
    }

    /** Returns why this node accepts no guests of a site; empty if it accepts them. */
    public Optional<String> refusal(String guestSite) {
        if (!attached(guestSite)) {
            return Optional.of("site " + guestSite + " is detached from " + site);
        }
        return accepts(guestSite)
                ? Optional.empty()
                : Optional.of("this node of site " + site + " accepts no guests of site " + guestSite
                        + ": its site.partners are " + (partners().isEmpty() ? "none" : String.join(", ", partners())));
    }

    /** Returns which of the given members' sites accept guests from each other. */
    public SiteRules rules(List<MemberTable.Row<NodeReport>> rows) {
        Map<String, List<String>> partnersBySite = new HashMap<>();
        Set<String> others = new LinkedHashSet<>();
        for (MemberTable.Row<NodeReport> row : rows) {
            String other = row.report().site();
            if (!other.equals(site) && attached(other) && others.add(other)) {
                partnersBySite.put(other, List.of(site));
            }
        }
        List<String> ownPartners = new ArrayList<>(partners());
        if (isPublic()) {
            others.stream().filter(o -> !ownPartners.contains(o)).forEach(ownPartners::add);
        }
        ownPartners.removeIf(o -> !attached(o));
        partnersBySite.put(site, ownPartners);
        return new SiteRules(partnersBySite);
    }
}
