package org.fulcrum.install;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.fulcrum.lab.Checkout;
import org.fulcrum.lab.PreparedFiles;

/** The packages of the current build. They are created once per test run. Thread-safe. */
final class Packages {
    static final List<String> NAMES = List.of("fulcrum-node", "fulcrum-console", "fulcrum-dev");

    /** Names a directory with existing packages, which are then tested instead. */
    private static final String PROPERTY = "fulcrum.test.packages";

    private Packages() {}

    /** Returns the Debian package with a name such as {@code fulcrum-node}. */
    static Path deb(String name) {
        return find(name + "_*.deb");
    }

    /** Returns the rpm package with a name such as {@code fulcrum-node}. */
    static Path rpm(String name) {
        return find(name + "-*.rpm");
    }

    private static Path find(String pattern) {
        try (var files = Files.newDirectoryStream(directory(), pattern)) {
            return files.iterator().next();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path directory() throws IOException {
        String given = System.getProperty(PROPERTY);
        return given != null
                ? Checkout.own().resolve(given)
                : PreparedFiles.prepare("packages", Packages::build).resolve("packages");
    }

    private static void build(Path directory) {
        Checkout.run("packaging/package/build.sh", System.getProperty("java.home"), directory + "/packages");
    }
}
