package org.fulcrum.runtime.api;

/**
 * Cost of the latest move of a process.
 *
 * @param from node that the process left
 * @param to node that the process went to
 * @param bytes memory transferred, bytes
 * @param totalMillis time from the order until the program ran at the target, milliseconds
 * @param frozenMillis time during which the program was frozen, milliseconds
 */
public record MoveCost(String from, String to, long bytes, double totalMillis, double frozenMillis) {}
