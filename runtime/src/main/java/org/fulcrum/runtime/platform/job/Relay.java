package org.fulcrum.runtime.platform.job;

/**
 * One direction of a stream that stays on another node.
 *
 * @param node the node with the stream
 * @param position number of bytes before {@code queued}; for an input, the number of bytes that the job has read
 * @param queued output that may not have arrived yet
 */
public record Relay(String id, String node, boolean isInput, long position, byte[] queued) {}
