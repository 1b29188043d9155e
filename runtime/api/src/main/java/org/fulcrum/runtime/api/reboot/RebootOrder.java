package org.fulcrum.runtime.api.reboot;

import java.util.List;

/**
 * The order of an administrator. It never names a program.
 *
 * @param nodes in the order of their reboots
 * @param atOnce max number of nodes that are out of service for the reboot
 * @param hibernates stores the jobs for which no node has room
 */
public record RebootOrder(List<String> nodes, int atOnce, boolean hibernates, String reason) {
    /** Max number of nodes in one order. */
    public static final int MAX_NODES = 2_000;

    /** Max length of the reason, in characters. */
    public static final int MAX_REASON_CHARS = 150;

    /** Refuses an order that is incomplete or too large. */
    public RebootOrder {
        nodes = nodes.stream().distinct().toList();
        if (nodes.isEmpty() || nodes.size() > MAX_NODES) {
            throw new IllegalArgumentException("a reboot takes 1 to " + MAX_NODES + " nodes");
        }
        if (atOnce < 1) {
            throw new IllegalArgumentException("--at-once takes a number from 1");
        }
        if (reason.length() > MAX_REASON_CHARS) {
            throw new IllegalArgumentException("the reason can have at most " + MAX_REASON_CHARS + " characters");
        }
    }
}
