package org.fulcrum.runtime.security;

import java.nio.file.Path;

/** The origin of a member's certificate, and of the CAs of its site. */
public sealed interface KeySource {
    /** No certificate: connections are plain TCP ({@code security=off}). */
    record None() implements KeySource {}

    /** A {@link ClusterKey} with which the member issues its own certificate. */
    record KeyFile(Path file) implements KeySource {}

    /**
     * PEM files of a PKI. All three may be the same file.
     *
     * @param certificate the member's certificate, followed by those of intermediate CAs
     * @param key the member's private key
     * @param authorities the certificates of the site's CAs
     */
    record PemFiles(Path certificate, Path key, Path authorities) implements KeySource {
        /** Returns the source for one file that contains everything. */
        public static PemFiles in(Path file) {
            return new PemFiles(file, file, file);
        }
    }
}
