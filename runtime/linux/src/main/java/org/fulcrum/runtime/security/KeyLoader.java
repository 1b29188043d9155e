package org.fulcrum.runtime.security;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Provides the keys of a member, and notices when their files change. */
interface KeyLoader {
    /** Validity of a certificate that a member issues to itself. */
    Duration CERTIFICATE_LIFE = Duration.ofDays(7);

    /**
     * The keys of a member.
     *
     * @param own provides the member's certificate at a given time
     * @param authorities the CAs of the member's site
     * @param otherSites the CAs of other sites, by the name of the site
     */
    record Keys(
            Function<Instant, CertifiedKey> own,
            List<X509Certificate> authorities,
            Map<String, List<X509Certificate>> otherSites) {
        static Keys of(ClusterKey key, Identity self, Map<String, List<X509Certificate>> otherSites) {
            return new Keys(now -> key.current().issue(self, now, CERTIFICATE_LIFE), key.authorities(), otherSites);
        }
    }

    Keys load() throws IOException;

    /** Returns a value that changes when {@link #load} would return other keys. */
    default List<?> stamp() {
        return List.of();
    }
}
