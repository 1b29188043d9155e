package org.fulcrum.views.kit.data;

import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.SiteSnapshot;

/** Finds the nodes of the site that the console has joined. Only these nodes accept orders from the console. */
public final class LocalSite {
    private LocalSite() {}

    /** Returns whether a node belongs to the local site. If a snapshot has no sites, all its nodes are local. */
    public static boolean contains(SnapshotIndex cluster, NodeSnapshot node) {
        for (SiteSnapshot site : cluster.snapshot().sites()) {
            if (site.local()) {
                return site.name().equals(node.site());
            }
        }
        return true;
    }
}
