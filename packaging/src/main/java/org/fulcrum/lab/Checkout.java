package org.fulcrum.lab;

import java.nio.file.Path;

/** Finds the directories with the sources and the build of Fulcrum. Thread-safe. */
public final class Checkout {
    private static final ScopedValue<Path> OTHER_PRODUCT = ScopedValue.newInstance();

    private Checkout() {}

    /** Returns the checkout from which this code was built. It has the test programs and the results of benches. */
    public static Path own() {
        return Path.of(System.getProperty("fulcrum.test.repository", "..")).toAbsolutePath();
    }

    /** Returns the checkout whose build the current thread starts in labs. By default, this is {@link #own}. */
    public static Path product() {
        return OTHER_PRODUCT.orElse(own());
    }

    /** Runs a task for which {@link #product} returns another checkout. Threads that the task starts do not see it. */
    public static <T, X extends Throwable> T withProduct(Path checkout, ScopedValue.CallableOp<T, X> task) throws X {
        return ScopedValue.where(OTHER_PRODUCT, checkout).call(task);
    }
}
