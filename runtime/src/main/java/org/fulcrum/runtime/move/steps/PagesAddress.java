package org.fulcrum.runtime.move.steps;

/**
 * Address to which the memory of the program must be sent.
 *
 * @param host address of the target node's stream port
 * @param port number of the target node's stream port
 * @param token token for the page stream
 */
public record PagesAddress(String host, int port, String token) {}
