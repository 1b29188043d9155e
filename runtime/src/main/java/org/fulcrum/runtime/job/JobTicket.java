package org.fulcrum.runtime.job;

/**
 * Permission to start one job on a node.
 *
 * @param host address of the node's stream port
 * @param port number of the node's stream port
 * @param token opens the port once
 */
public record JobTicket(String host, int port, String token) {}
