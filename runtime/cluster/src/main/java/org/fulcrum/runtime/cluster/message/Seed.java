package org.fulcrum.runtime.cluster.message;

import java.util.Optional;

/**
 * A member through which other members join the cluster.
 *
 * @param host host name or IP address of the member
 * @param port group port of the member
 */
public record Seed(String host, int port) {
    /** Default group port. */
    public static final int DEFAULT_PORT = 7800;

    /**
     * Parses {@code host}, {@code host[port]}, {@code host:port} or {@code [IPv6]:port}. Returns empty if the text has
     * none of these forms.
     */
    public static Optional<Seed> parse(String word, int defaultPort) {
        // An IPv6 address has at least two colons.
        String text = word.replaceFirst("^([^:]*):([^:]*)$", "$1[$2]")
                .replaceFirst("^\\[([0-9A-Fa-f:.]+)]:([0-9]+)$", "$1[$2]")
                .replaceFirst("^\\[([0-9A-Fa-f:.]+)]$", "$1");
        int bracket = text.indexOf('[');
        if (bracket < 0) {
            return isHost(text) ? Optional.of(new Seed(text, defaultPort)) : Optional.empty();
        }
        String host = text.substring(0, bracket);
        String rest = text.substring(bracket + 1);
        if (!isHost(host) || !rest.matches("[0-9]{1,5}]")) {
            return Optional.empty();
        }
        int port = Integer.parseInt(rest.substring(0, rest.length() - 1));
        return port >= 1 && port <= 65_535 ? Optional.of(new Seed(host, port)) : Optional.empty();
    }

    private static boolean isHost(String text) {
        return text.matches("[A-Za-z0-9.:_-]{1,255}");
    }

    @Override
    public String toString() {
        return host + "[" + port + "]";
    }
}
