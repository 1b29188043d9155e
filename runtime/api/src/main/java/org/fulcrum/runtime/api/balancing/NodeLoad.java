package org.fulcrum.runtime.api.balancing;

/**
 * The load of a node before or after a migration.
 *
 * @param demand CPUs that the node's programs want
 * @param memoryUse part of the memory that is in use
 */
public record NodeLoad(String node, double demand, double memoryUse) {}
