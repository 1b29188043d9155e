package org.fulcrum.runtime.security;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.platform.DefaultPaths;

/**
 * The security settings of a member.
 *
 * @param keys {@code security}, {@code cluster.key} and {@code tls.*}; empty if the configuration names no key
 * @param sitesDirectory {@code tls.sites}: directory with the CAs of other sites
 * @param protectsAllStreams {@code stream.protection}: whether pages and messages are also encrypted within the site
 * @param allowsOwnRecords {@code stream.records}: false if streams use only the records of standard TLS
 * @param roles {@code people.*}: the users and groups of each role; the name of a group begins with an at sign
 * @param auditFile {@code audit.file}; empty for {@code audit.log} in the state directory
 */
public record SecuritySettings(
        Optional<KeySource> keys,
        Path sitesDirectory,
        boolean protectsAllStreams,
        boolean allowsOwnRecords,
        Map<Role, List<String>> roles,
        Optional<Path> auditFile) {
    /** The settings of a configuration without security keys. */
    public static final SecuritySettings DEFAULT = new SecuritySettings(
            Optional.empty(),
            Path.of("/etc/fulcrum/sites"),
            false,
            true,
            Map.of(Role.ADMIN, List.of(ownUser()), Role.OPERATOR, List.of(), Role.VIEWER, List.of("*")),
            Optional.empty());

    /**
     * Returns the name of the node's user, who is its administrator by default. Java calls a user without a name "?".
     */
    private static String ownUser() {
        String name = System.getProperty("user.name", "?");
        return name.equals("?") ? "uid:" + Integer.toUnsignedString(DefaultPaths.uid()) : name;
    }

    /** Returns these settings with other keys. */
    public SecuritySettings withKeys(KeySource source) {
        return new SecuritySettings(
                Optional.of(source), sitesDirectory, protectsAllStreams, allowsOwnRecords, roles, auditFile);
    }

    /** Returns the configured keys, or else the default cluster key if this user can read it. */
    public Optional<KeySource> availableKeys() {
        return keys.or(() ->
                Optional.of(ClusterKey.DEFAULT_FILE).filter(Files::isReadable).map(KeySource.KeyFile::new));
    }

    /**
     * Loads the credentials of a member that listens on an address.
     *
     * @throws IOException if the keys are unusable, or if there are none and other machines can reach the address
     */
    public Credentials credentials(Identity self, String bindAddress) throws IOException {
        Optional<KeySource> source = availableKeys();
        Credentials credentials = source.isPresent()
                ? Credentials.read(source.get(), self, Optional.of(sitesDirectory))
                : withoutKey(self, bindAddress, Path.of(System.getProperty("user.home")));
        if (!allowsOwnRecords) {
            credentials.forbidOwnRecords();
        }
        return credentials;
    }

    static Credentials withoutKey(Identity self, String bindAddress, Path home) throws IOException {
        if (InetAddress.getByName(bindAddress).isLoopbackAddress()) {
            return Credentials.of(loopbackKey(home), self);
        }
        throw new IOException(
                self.isNode()
                        ? "a node without a key listens on loopback only, not on " + bindAddress
                                + "; run `fulcrum key new` on one node and copy " + ClusterKey.DEFAULT_FILE
                                + " to all others, or set security=off"
                        : "a console needs a certificate; ask an administrator to run `fulcrum key person "
                                + self.name()
                                + "` and pass the file with --certificate, or connect with --at USER@NODE");
    }

    /**
     * Returns the key that this user's members on loopback share, because other local users can reach loopback, too. If
     * the user has no writable home directory, the key exists only in memory.
     */
    private static ClusterKey loopbackKey(Path home) throws IOException {
        Path file = home.resolve(".local/state/fulcrum/loopback.key");
        if (!file.isAbsolute()) {
            return ClusterKey.create();
        }
        if (!Files.exists(file)) {
            ClusterKey key = ClusterKey.create();
            try {
                key.writeNew(file);
            } catch (IOException notWritten) {
                return Files.exists(file) ? ClusterKey.read(file) : key;
            }
        }
        return ClusterKey.read(file);
    }
}
