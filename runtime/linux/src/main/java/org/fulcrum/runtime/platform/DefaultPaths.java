package org.fulcrum.runtime.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * The places of a node's files if nothing else is configured. The nodes of root use the directories of the system. The
 * nodes of other users have the host name in their paths, because machines often share home directories.
 */
public final class DefaultPaths {
    /** The configuration of the system's service. */
    public static final Path SYSTEM_CONFIG = Path.of("/etc/fulcrum/node.properties");

    /** The run directory of the system's service. */
    public static final Path SYSTEM_RUN_DIRECTORY = Path.of("/run/fulcrum");

    /** Name of the local socket in the run directory. */
    public static final String SOCKET_NAME = "fulcrum.sock";

    private static final Set<PosixFilePermission> PRIVATE = PosixFilePermissions.fromString("rwx------");

    private DefaultPaths() {}

    /** Returns the configuration file of this user's node. */
    public static Path config() {
        return uid() == 0 ? SYSTEM_CONFIG : home().resolve(".config/fulcrum/" + hostName() + ".properties");
    }

    /** Returns the cluster key of this user's node. */
    public static Path key() {
        Path system = SYSTEM_CONFIG.resolveSibling("cluster.key");
        return Files.isReadable(system) || mayWrite(system.resolveSibling(""))
                ? system
                : home().resolve(".config/fulcrum/cluster.key");
    }

    /** Returns the state directory of this user's node. */
    public static Path stateDirectory() {
        Path system = Path.of("/var/lib/fulcrum");
        return mayWrite(system) ? system : home().resolve(".local/state/fulcrum/" + hostName());
    }

    /** Returns the run directory of this user's node. */
    public static Path runDirectory() {
        return mayWrite(SYSTEM_RUN_DIRECTORY) ? SYSTEM_RUN_DIRECTORY : userRunDirectory();
    }

    /** Creates a run directory. Refuses the default directory in /tmp if another user has created it, or has access. */
    public static void createRunDirectory(Path directory) throws IOException {
        if (!directory.equals(userRunDirectory())) {
            Files.createDirectories(directory);
        } else if (!isPrivate(Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(PRIVATE)))) {
            throw new IOException(
                    directory
                            + " must be a directory of this user with mode 0700; remove it, or set run.directory and FULCRUM_SOCKET");
        }
    }

    /**
     * Returns the socket for commands: FULCRUM_SOCKET, or that of this user's own node, or that of the system's node.
     * native-btl/self/conversation.c has the same rule.
     */
    public static Path socket() {
        String variable = System.getenv().getOrDefault("FULCRUM_SOCKET", "");
        if (!variable.isEmpty()) {
            return Path.of(variable);
        }
        Path own = userRunDirectory().resolve(SOCKET_NAME);
        return uid() != 0 && isPrivate(userRunDirectory()) && Files.exists(own)
                ? own
                : SYSTEM_RUN_DIRECTORY.resolve(SOCKET_NAME);
    }

    /** Not in /run/user or /dev/shm, because systemd removes a user's files there at logout. */
    private static Path userRunDirectory() {
        return Path.of("/tmp/fulcrum-" + Integer.toUnsignedString(uid()));
    }

    private static boolean isPrivate(Path directory) {
        try {
            return Files.getAttribute(directory, "unix:uid", LinkOption.NOFOLLOW_LINKS)
                            .equals(uid())
                    && Files.getPosixFilePermissions(directory, LinkOption.NOFOLLOW_LINKS)
                            .equals(PRIVATE);
        } catch (IOException missing) {
            return false;
        }
    }

    /** An administrator may have given the directories of the system to a service account. */
    private static boolean mayWrite(Path systemDirectory) {
        return uid() == 0 || Files.isWritable(systemDirectory);
    }

    /** Returns the user id of this process. Without /proc, returns -1 for all users except root. */
    public static int uid() {
        try {
            return (Integer) Files.getAttribute(Path.of("/proc/self"), "unix:uid");
        } catch (IOException noProc) {
            return "root".equals(System.getProperty("user.name")) ? 0 : -1;
        }
    }

    /** Returns the name of this machine. Asks the kernel, because the name may be missing in DNS. */
    public static String hostName() {
        try {
            return Files.readAllLines(Path.of("/proc/sys/kernel/hostname"))
                    .getFirst()
                    .strip();
        } catch (IOException hidden) {
            return "";
        }
    }

    private static Path home() {
        return Path.of(System.getenv().getOrDefault("HOME", System.getProperty("user.home")));
    }
}
