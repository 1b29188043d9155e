package org.fulcrum.runtime.api;

import java.util.Optional;

/**
 * One site, as this member knows it. A site is a cluster that exchanges processes with other clusters. Not all nodes of
 * another site are known here: only nodes that the other site reports, and nodes that exchange processes with the local
 * site.
 *
 * @param name name of the site, which is also the name of its cluster
 * @param local whether this member belongs to the site
 * @param priority priority of the site's processes on local nodes: 0 for the local site, 1 for the first partner, and
 *     so on. Empty when no local node lists the site as a partner
 * @param attached whether processes may move between the site and the local site; false while the site is detached
 * @param nodes number of known nodes that run processes
 * @param cpuCount number of processors of these nodes
 * @param demand number of processors that the processes on these nodes would use now
 * @param memoryTotalBytes memory of these nodes, bytes
 * @param memoryAvailableBytes memory of these nodes that is still available to programs, bytes
 * @param guestsHere number of the site's processes that run on nodes of the local site
 * @param localProcessesThere number of the local site's processes that run on nodes of the site
 * @param ageMillis age of the latest report from the site, milliseconds; negative when there is none
 * @param conflict text for people, when local nodes give the site different priorities; else empty
 */
public record SiteSnapshot(
        String name,
        boolean local,
        Optional<Integer> priority,
        boolean attached,
        int nodes,
        double cpuCount,
        double demand,
        long memoryTotalBytes,
        long memoryAvailableBytes,
        int guestsHere,
        int localProcessesThere,
        long ageMillis,
        Optional<String> conflict) {}
