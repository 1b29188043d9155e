package org.fulcrum.runtime.api;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/**
 * Identifies a build of Fulcrum.
 *
 * @param version version of the packages, such as {@code 0.2.0+20261225.102204.1}; {@code development} if Maven has not
 *     built these classes
 * @param commit abbreviated git commit, or {@code unknown}
 */
public record Release(String version, String commit) {
    private static final Release CURRENT = read();

    /** Returns the release of the running code. */
    public static Release current() {
        return CURRENT;
    }

    /** Returns the version and the commit as text for people. */
    public String describe() {
        return version + " (commit " + commit + ")";
    }

    private static Release read() {
        Properties stored = new Properties();
        try (InputStream in = Release.class.getResourceAsStream("release.properties")) {
            if (in != null) {
                stored.load(in);
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException("cannot read the version from Fulcrum's jar", unreadable);
        }
        return new Release(stored.getProperty("version", "development"), stored.getProperty("commit", "unknown"));
    }
}
