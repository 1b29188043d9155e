package org.fulcrum.runtime.api;

import java.time.Instant;

/**
 * A node that is off for maintenance. It was out of service by an order, and no program depended on it.
 *
 * @param since time of the node's last news
 * @param orderedBy user and node that gave the order, or {@code Slurm}; empty if the order is not known
 * @param reason reason of the order; may be empty
 */
public record OffNode(String node, String site, Instant since, String orderedBy, String reason) {}
