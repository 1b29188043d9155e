package org.fulcrum.testing;

/** The settings of this test run, from system properties that {@code ./fulcrum test} sets. */
public final class TestRun {
    private static final String FIXED_SEED = "1";

    private TestRun() {}

    /** Returns the seed for all random choices of tests. It is fixed, unless {@code fulcrum.test.seed} is set. */
    public static long seed() {
        return Long.parseLong(System.getProperty("fulcrum.test.seed", FIXED_SEED));
    }

    /** Returns a text that differs between the JVMs that run tests at the same time. */
    public static String jvmId() {
        return System.getProperty("fulcrum.test.jvm", "0");
    }

    /** Returns {@code full} under {@code ./fulcrum test --all}, and {@code quick} in all other runs. */
    public static <T> T quickOrFull(T quick, T full) {
        return Boolean.getBoolean("fulcrum.test.all") ? full : quick;
    }
}
