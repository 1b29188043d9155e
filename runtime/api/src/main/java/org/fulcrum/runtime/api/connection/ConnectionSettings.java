package org.fulcrum.runtime.api.connection;

import java.util.List;

/**
 * Settings with which a console finds and joins its cluster.
 *
 * @param name name of the console as a member of the cluster, unique in the cluster
 * @param cluster name of the cluster
 * @param bindAddress IP address of this machine to use; {@code auto} selects the address that reaches the first seed
 * @param port local TCP port; 0 selects a free port
 * @param seeds members to contact when joining, each {@code host[port]}, or {@code host} for port 7800; not empty
 * @param key the key of the user
 */
public record ConnectionSettings(
        String name, String cluster, String bindAddress, int port, List<String> seeds, ConsoleKey key) {
    /** Checks that there is a name and at least one seed, and copies the seeds. */
    public ConnectionSettings {
        seeds = List.copyOf(seeds);
        if (name.isEmpty() || seeds.isEmpty()) {
            throw new IllegalArgumentException("a connection needs a name and at least one seed");
        }
    }

    /** Creates settings with the default key. */
    public ConnectionSettings(String name, String cluster, String bindAddress, int port, List<String> seeds) {
        this(name, cluster, bindAddress, port, seeds, new ConsoleKey.Default());
    }

    /** Returns these settings with another key. */
    public ConnectionSettings withKey(ConsoleKey other) {
        return new ConnectionSettings(name, cluster, bindAddress, port, seeds, other);
    }

    /** Returns settings that use a free port and the address that reaches the first seed. */
    public static ConnectionSettings of(String name, String cluster, List<String> seeds) {
        return new ConnectionSettings(name, cluster, "auto", 0, seeds);
    }
}
