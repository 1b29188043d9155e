package org.fulcrum.runtime.sim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Chooses the node that receives gossip at a heartbeat. Usually, this is a random node of the same site. If sites are
 * partners, 1 of 8 gossip messages goes to a random node of the whole cluster.
 */
final class GossipReceivers {
    /** If sites are partners, 1 of {@value} gossip messages goes to a random node of the whole cluster. */
    static final int OTHER_SITES_INTERVAL = 8;

    private final List<List<Integer>> siteMembers;
    private final boolean sitesArePartners;
    private final SplittableRandom random;

    /**
     * Groups the nodes by site.
     *
     * @param sites site of each node, by node number
     * @param abroad whether sites are partners
     */
    GossipReceivers(List<String> sites, boolean abroad, SplittableRandom random) {
        Map<String, List<Integer>> members = new HashMap<>();
        for (int node = 0; node < sites.size(); node++) {
            members.computeIfAbsent(sites.get(node), site -> new ArrayList<>()).add(node);
        }
        siteMembers = sites.stream().map(members::get).toList();
        this.sitesArePartners = abroad;
        this.random = random;
    }

    /** Returns the number of a random receiver, which may be the sending node itself. */
    int chooseFor(int node) {
        return sitesArePartners && random.nextInt(OTHER_SITES_INTERVAL) == 0
                ? random.nextInt(siteMembers.size())
                : siteMembers.get(node).get(random.nextInt(siteMembers.get(node).size()));
    }
}
