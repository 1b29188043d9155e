package org.fulcrum.runtime.core.balance;

/**
 * The knowledge of a node about another node.
 *
 * @param node figures that the other node reported
 * @param ageMillis age of these figures, in milliseconds
 * @param bytesPerSecond throughput of moves to the other node, measured or assumed, in bytes per second
 */
public record KnownNode(NodeView node, long ageMillis, double bytesPerSecond) {}
