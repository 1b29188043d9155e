package org.fulcrum.runtime.api;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The sites whose guests one node accepts.
 *
 * @param partners in order of preference. A node of another site reports the other partners as empty texts
 * @param isPublic whether the node also accepts all other sites, after its partners
 * @param isOrdered whether an order has replaced the configuration of the node
 */
public record NodePartners(String node, String site, List<String> partners, boolean isPublic, boolean isOrdered) {
    /** Key of the policy for the partners. */
    public static final String PARTNERS = "partners";

    /** Key of the policy for {@link #isPublic}. */
    public static final String PUBLIC = "public";

    /** Value of both keys that returns to the configuration. */
    public static final String CONFIGURED = "-";

    /** Copies the list. */
    public NodePartners {
        partners = List.copyOf(partners);
    }

    /** Returns whether the node accepts guests of a site, provided that the site is attached. */
    public boolean accepts(String guestSite) {
        return guestSite.equals(site) || isPublic || partners.contains(guestSite);
    }

    /** Returns the value of {@link #PARTNERS} for a list. */
    public static String value(List<String> partners) {
        return partners.isEmpty() ? "none" : String.join(",", partners);
    }

    /** Returns the changes of the policy that set a key for some nodes. No nodes stand for all nodes. */
    public static Map<String, String> changes(String key, String value, Collection<String> nodes) {
        Map<String, String> changes = new LinkedHashMap<>();
        if (nodes.isEmpty()) {
            changes.put(key, value);
        }
        nodes.forEach(node -> changes.put(key + "." + node, value));
        return changes;
    }
}
