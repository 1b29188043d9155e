package org.fulcrum.lab;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;

/** Finds the directories with the sources and the build of Fulcrum. Thread-safe. */
public final class Checkout {
    private static final ScopedValue<Path> OTHER_PRODUCT = ScopedValue.newInstance();

    private static final Duration TIMEOUT = Duration.ofMinutes(30);

    private Checkout() {}

    /** Returns the checkout from which this code was built. It has the test programs and the results of benches. */
    public static Path own() {
        return Path.of(System.getProperty("fulcrum.test.repository", "../.."))
                .toAbsolutePath()
                .normalize();
    }

    /** Returns the checkout whose build the current thread starts in labs. By default, this is {@link #own}. */
    public static Path product() {
        return OTHER_PRODUCT.orElse(own());
    }

    /** Returns a script of the lab in a checkout. Up to release 0.3, the lab was below {@code packaging}. */
    public static Path labScript(Path checkout, String name) {
        return checkout.resolve(
                Files.isDirectory(checkout.resolve("testing/lab")) ? "testing" : "packaging", "lab", name);
    }

    /** Runs a task for which {@link #product} returns another checkout. Threads that the task starts do not see it. */
    public static <T, X extends Throwable> T withProduct(Path checkout, ScopedValue.CallableOp<T, X> task) throws X {
        return ScopedValue.where(OTHER_PRODUCT, checkout).call(task);
    }

    /**
     * Returns the file {@code help.txt} in the package of a tool. {@code ./fulcrum} prints it before the first build.
     */
    public static String helpOf(Class<?> tool) {
        try (InputStream text = Objects.requireNonNull(tool.getResourceAsStream("help.txt"))) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a command on this machine, in the own checkout. Kills the command after 30 minutes. */
    public static Lab.CommandResult tryRun(String... command) {
        try {
            return Lab.awaitResult(
                    new ProcessBuilder(command).directory(own().toFile()).start(), TIMEOUT);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a command like {@link #tryRun}, and returns its output. Fails if the exit status is not 0. */
    public static String run(String... command) {
        return tryRun(command).requireSuccess().strip();
    }
}
