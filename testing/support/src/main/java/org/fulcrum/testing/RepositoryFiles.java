package org.fulcrum.testing;

import java.nio.file.Path;
import java.util.Objects;

/** Finds files of the checkout, whichever module runs the test. */
public final class RepositoryFiles {
    private RepositoryFiles() {}

    /** Returns the absolute path of a file. The name is relative to the root of the checkout. */
    public static Path get(String name) {
        return Path.of(
                Objects.requireNonNull(
                        System.getProperty("fulcrum.test.repository"), "Maven sets fulcrum.test.repository"),
                name);
    }
}
