package org.fulcrum.runtime.remotestart;

/**
 * Permission to start one job on a node.
 *
 * @param host address of the node's stream port
 * @param port number of the node's stream port
 * @param token 32 hexadecimal digits that open the port once, then 32 digits that are the connection's secret key
 */
public record JobTicket(String host, int port, String token) {}
