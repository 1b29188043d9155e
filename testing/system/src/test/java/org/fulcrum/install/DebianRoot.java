package org.fulcrum.install;

import java.nio.file.Path;
import org.fulcrum.lab.Checkout;

/** The files of a small Debian server with systemd, sshd and the dependencies of {@code fulcrum-node}. */
final class DebianRoot {
    private DebianRoot() {}

    /** Returns the directory, which callers must not change. The first call on a machine runs debootstrap. */
    static Path path() {
        return Path.of(Checkout.run("testing/lab/debian-root.sh"));
    }
}
