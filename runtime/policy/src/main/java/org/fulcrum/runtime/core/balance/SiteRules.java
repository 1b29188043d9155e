package org.fulcrum.runtime.core.balance;

import java.util.List;
import java.util.Map;

/**
 * Decides which sites accept guests from each other. Each site lists its partner sites in order of preference. A site's
 * own processes have priority over all guests (paper §2.3).
 *
 * @param partners list of partners per site; a site without an entry has no partners
 */
public record SiteRules(Map<String, List<String>> partners) {
    /** Rules in which no site accepts processes of other sites. */
    public static final SiteRules NO_PARTNERS = new SiteRules(Map.of());

    /** Copies the map. */
    public SiteRules {
        partners = Map.copyOf(partners);
    }

    /**
     * Returns the rank of a site's processes at a host site. The host site's own processes have rank 0, those of its
     * preferred partner rank 1, and so on. Processes with the highest rank number must leave first.
     */
    public int rank(String hostSite, String processSite) {
        if (hostSite.equals(processSite)) {
            return 0;
        }
        int at = partners.getOrDefault(hostSite, List.of()).indexOf(processSite);
        return at < 0 ? Integer.MAX_VALUE : at + 1;
    }

    /** Returns whether a process may run at a site. */
    public boolean mayRun(ProcessView process, String site) {
        return process.homeSite().equals(site)
                || (process.mayLeaveSite() && rank(site, process.homeSite()) < Integer.MAX_VALUE);
    }
}
