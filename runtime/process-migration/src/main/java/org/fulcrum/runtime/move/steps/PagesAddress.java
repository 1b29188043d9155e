package org.fulcrum.runtime.move.steps;

/**
 * Address to which the memory of the program must be sent.
 *
 * @param host address of the target node's stream port
 * @param port number of the target node's stream port
 * @param token token for the page stream
 * @param precopyToken token for the rounds before the pause; empty if the target takes none
 */
public record PagesAddress(String host, int port, String token, String precopyToken) {}
