package org.fulcrum.runtime.cli.join;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.fulcrum.runtime.linux.sys.ChildProcesses;
import org.fulcrum.runtime.platform.DefaultPaths;

/** The systemd unit that runs the node of this machine. */
public final class SystemService {
    /** Longer than the unit may take to stop and to start. */
    private static final Duration TIMEOUT = Duration.ofMinutes(70);

    private SystemService() {}

    /** Returns whether systemd runs this machine (sd_booted(3)), and the unit reads this configuration file. */
    public static boolean reads(Path config) {
        return config.toAbsolutePath().normalize().equals(DefaultPaths.SYSTEM_CONFIG)
                && Files.isDirectory(Path.of("/run/systemd/system"));
    }

    /** Starts the node now and at each boot. A running node is left alone unless {@code restart} is true. */
    public static void start(boolean restart) throws IOException, InterruptedException {
        systemctl("enable");
        systemctl(restart ? "restart" : "start");
    }

    private static void systemctl(String verb) throws IOException, InterruptedException {
        Process process = ChildProcesses.start(new ProcessBuilder("systemctl", verb, "fulcrum").inheritIO());
        if (!process.waitFor(TIMEOUT) || process.exitValue() != 0) {
            process.destroy();
            throw new IOException("`systemctl " + verb
                    + " fulcrum` failed; `fulcrum doctor` and `journalctl -u fulcrum` show the cause");
        }
    }
}
