package org.fulcrum.install;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import org.fulcrum.lab.Lab;

/** The checkout under test. */
final class Checkout {
    static final Path DIRECTORY = Path.of(System.getProperty("fulcrum.test.repository", ".."))
            .toAbsolutePath()
            .normalize();

    private static final Duration TIMEOUT = Duration.ofMinutes(20);

    private Checkout() {}

    /** Runs a command on this machine, in the checkout, and returns its output. Fails if the exit status is not 0. */
    static String run(String... command) {
        try {
            Process process =
                    new ProcessBuilder(command).directory(DIRECTORY.toFile()).start();
            return Lab.awaitResult(process, TIMEOUT).requireSuccess().strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
