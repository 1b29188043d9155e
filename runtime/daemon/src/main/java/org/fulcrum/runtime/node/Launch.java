package org.fulcrum.runtime.node;

import java.lang.reflect.InvocationTargetException;

/**
 * The class that the JVM starts first. This class is compiled for Java 8, so that an old JVM can run it. On an old JVM,
 * this class prints which Java version is needed, and exits with {@link #EX_CONFIG}. {@code Main} would only fail with
 * UnsupportedClassVersionError. This class must therefore use only Java 8.
 */
public final class Launch {
    /** Oldest Java version that can run Fulcrum. */
    static final int MIN_JAVA_VERSION = 25;

    /** Exit status for a wrong setup, with the value from sysexits.h. */
    static final int EX_CONFIG = 78;

    private static final String MAIN_CLASS = "org.fulcrum.runtime.node.Main";

    private Launch() {}

    /** Checks the Java version, and then calls {@code Main}. */
    public static void main(String[] args) throws Throwable {
        String version = System.getProperty("java.specification.version", "");
        if (majorVersion(version) < MIN_JAVA_VERSION) {
            System.err.println(tooOldMessage(version, System.getProperty("java.home", "?")));
            System.exit(EX_CONFIG);
        }
        try {
            Class.forName(MAIN_CLASS).getMethod("main", String[].class).invoke(null, (Object) args);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    /**
     * Returns the main number of a Java version: 8 for {@code 1.8}, 25 for {@code 25}; 0 when the text is no version.
     */
    static int majorVersion(String specificationVersion) {
        String text = specificationVersion.startsWith("1.") ? specificationVersion.substring(2) : specificationVersion;
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** Returns the message for a Java version that is too old. */
    static String tooOldMessage(String version, String home) {
        return "fulcrum: needs Java " + MIN_JAVA_VERSION + " or later, but this is Java " + version + " (" + home
                + "); install a JDK " + MIN_JAVA_VERSION
                + " (temurin-25-jdk) and run its bin/java, or use ./fulcrum, which finds it";
    }
}
