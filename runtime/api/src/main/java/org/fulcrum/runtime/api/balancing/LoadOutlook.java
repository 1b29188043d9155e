package org.fulcrum.runtime.api.balancing;

/**
 * What load balancing would do next on a node.
 *
 * @param nextToLeave the process that leaves first when the memory reaches its threshold, as {@code HOME:PID}; empty if
 *     none could leave
 * @param target the node to which that process would go
 * @param obstacle why no process leaves for a CPU elsewhere, for people; empty if one is leaving
 */
public record LoadOutlook(String nextToLeave, String target, String obstacle) {}
