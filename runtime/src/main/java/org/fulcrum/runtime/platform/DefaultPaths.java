package org.fulcrum.runtime.platform;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The places of a node's files if nothing else is configured. The nodes of root use the directories of the system. The
 * nodes of other users have the host name in their paths, because machines often share home directories.
 */
public final class DefaultPaths {
    /** The configuration of the system's service. */
    public static final Path SYSTEM_CONFIG = Path.of("/etc/fulcrum/node.properties");

    private DefaultPaths() {}

    /** Returns the configuration file of this user's node. */
    public static Path config() {
        return uid() == 0 ? SYSTEM_CONFIG : home().resolve(".config/fulcrum/" + hostName() + ".properties");
    }

    /** Returns the user id of this process. */
    public static int uid() {
        try {
            return (Integer) Files.getAttribute(Path.of("/proc/self"), "unix:uid");
        } catch (IOException noProc) {
            throw new UncheckedIOException("cannot read /proc/self; mount /proc", noProc);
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
