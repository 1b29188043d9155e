package org.fulcrum.runtime.security;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the keys of a member from files.
 *
 * @param self name for the certificate, if the member issues the certificate itself
 * @param sitesDirectory directory with a file {@code SITE.pem} per other site; may be missing
 */
record FileKeyLoader(KeySource source, Identity self, Optional<Path> sitesDirectory) implements KeyLoader {
    private static final Logger LOG = LoggerFactory.getLogger(FileKeyLoader.class);
    private static final String SUFFIX = ".pem";

    @Override
    public Keys load() throws IOException {
        return switch (source) {
            case KeySource.KeyFile(Path file) -> Keys.of(ClusterKey.read(file), self, otherSites());
            case KeySource.PemFiles files -> loadPem(files);
            case KeySource.None none -> throw new IllegalStateException("security is off");
        };
    }

    private Keys loadPem(KeySource.PemFiles files) throws IOException {
        List<X509Certificate> chain = inOrder(Pem.certificates(files.certificate()));
        CertifiedKey own = new CertifiedKey(Pem.privateKey(files.key()), chain);
        List<X509Certificate> authorities = authorities(files.authorities());
        try {
            own.requireMatch();
            requireIssuer(chain, authorities);
            String site = Identity.of(own.certificate()).site();
            Identity holder = new Trust(site, Map.of(site, authorities), anyone -> false, InstantSource.system())
                    .identify(chain.toArray(X509Certificate[]::new));
            if (self.isNode() && !holder.equals(self)) {
                throw new CertificateException("the certificate names " + holder + ", but this node is " + self);
            }
        } catch (GeneralSecurityException unusable) {
            throw new IOException(files.certificate() + ": " + unusable.getMessage(), unusable);
        }
        return new Keys(now -> own, authorities, otherSites());
    }

    /** Returns the holder's certificate, followed by its issuers without the root. */
    private static List<X509Certificate> inOrder(List<X509Certificate> certificates) {
        List<X509Certificate> chain = new ArrayList<>(List.of(certificates.stream()
                .filter(candidate -> certificates.stream()
                        .noneMatch(other -> !other.equals(candidate) && hasIssued(candidate, other)))
                .min(Comparator.comparing(candidate -> candidate.getBasicConstraints() >= 0))
                .orElse(certificates.getFirst())));
        for (int next = 0; next < chain.size(); next++) {
            X509Certificate issued = chain.get(next);
            certificates.stream()
                    .filter(ca -> hasIssued(ca, issued) && !hasIssued(ca, ca) && !chain.contains(ca))
                    .toList()
                    .forEach(chain::add);
        }
        return chain;
    }

    private static boolean hasIssued(X509Certificate issuer, X509Certificate certificate) {
        return issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
    }

    private static void requireIssuer(List<X509Certificate> chain, List<X509Certificate> authorities)
            throws CertificateException {
        if (chain.stream().noneMatch(link -> authorities.stream().anyMatch(ca -> hasIssued(ca, link)))) {
            throw new CertificateException("the certificate comes from another CA, or the intermediate CA "
                    + chain.getLast().getIssuerX500Principal() + " is missing; add it to this file");
        }
    }

    private static List<X509Certificate> authorities(Path file) throws IOException {
        List<X509Certificate> authorities = Pem.certificates(file).stream()
                .filter(c -> c.getBasicConstraints() >= 0)
                .toList();
        if (authorities.isEmpty()) {
            throw new IOException(file + " contains no certificate of a CA");
        }
        return authorities;
    }

    /** Reads the CAs of other sites. A damaged file shuts out only its own site. */
    private Map<String, List<X509Certificate>> otherSites() {
        Map<String, List<X509Certificate>> sites = new HashMap<>();
        for (Path file : siteFiles()) {
            String name = String.valueOf(file.getFileName());
            String site = name.substring(0, name.length() - SUFFIX.length());
            try {
                sites.put(site, authorities(file));
            } catch (IOException unusable) {
                LOG.warn(LogEvent.KEYS_REJECTED, "not trusting site {}: {}", site, unusable.getMessage());
            }
        }
        return sites;
    }

    private List<Path> siteFiles() {
        return sitesDirectory.map(directory -> directory.toFile().listFiles()).stream()
                .flatMap(Stream::of)
                .filter(file -> file.getName().endsWith(SUFFIX))
                .map(File::toPath)
                .sorted()
                .toList();
    }

    @Override
    public List<?> stamp() {
        Stream<Path> files = switch (source) {
            case KeySource.KeyFile(Path file) -> Stream.of(file);
            case KeySource.PemFiles pem -> Stream.of(pem.certificate(), pem.key(), pem.authorities());
            case KeySource.None none -> Stream.empty();
        };
        return Stream.concat(files, siteFiles().stream()).map(KeyFiles::stamp).toList();
    }
}
