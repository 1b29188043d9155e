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
    private volatile List<String> partners;
    private volatile boolean acceptsAllSites;
    private final Supplier<Set<String>> detached;

    /**
     * Creates the relations of a node.
     *
     * @param site site of the node
     * @param partners sites whose guests the node accepts, in order of preference
     * @param acceptsAllSites whether the node also accepts guests of all other sites, with lower priority than those of
     *     its partners
     * @param detached names of the sites that are detached now, or {@link Policy#ALL_SITES}
     */
    public PartnerSites(String site, List<String> partners, boolean acceptsAllSites, Supplier<Set<String>> detached) {
        this.site = site;
        this.partners = List.copyOf(partners);
        this.acceptsAllSites = acceptsAllSites;
        this.detached = detached;
    }

    /** Replaces the sites whose guests the node accepts. Guests that are already here stay. */
    public void setPartners(List<String> newPartners, boolean allSites) {
        partners = List.copyOf(newPartners);
        acceptsAllSites = allSites;
    }

    /** Returns the local site. */
    public String site() {
        return site;
    }

    /** Returns the sites whose guests this node accepts, in order of preference. */
    public List<String> partners() {
        return partners;
    }

    /** Returns whether a site is attached. The local site is always attached. */
    public boolean attached(String other) {
        return other.equals(site) || !Policy.isDetached(detached.get(), other);
    }

    /**
     * Returns the sites that receive reports about nodes of the local site. These are all reachable sites that may send
     * guests to this node.
     *
     * @param reachable the sites that are reachable now
     */
    public List<String> reportReceivers(Collection<String> reachable) {
        return reachable.stream()
                .filter(s -> !s.equals(site) && attached(s) && (acceptsAllSites || partners.contains(s)))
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
        return guestSite.equals(site) || acceptsAllSites || partners.contains(guestSite)
                ? Optional.empty()
                : Optional.of("this node of site " + site + " accepts no guests of site " + guestSite
                        + ": its site.partners are " + (partners.isEmpty() ? "none" : String.join(", ", partners)));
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
        List<String> ownPartners = new ArrayList<>(partners);
        if (acceptsAllSites) {
            others.stream().filter(o -> !ownPartners.contains(o)).forEach(ownPartners::add);
        }
        ownPartners.removeIf(o -> !attached(o));
        partnersBySite.put(site, ownPartners);
        return new SiteRules(partnersBySite);
    }
}
