package org.fulcrum.runtime.security;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.GeneralName;

/**
 * The node or person that a certificate names: {@code spiffe://SITE/node/NAME} or {@code spiffe://SITE/person/NAME}.
 *
 * @param role role in a person's certificate; if there is none, the configuration of each node decides
 */
public record Identity(String site, Kind kind, String name, Optional<Role> role) {
    /** Pattern of the names of sites, nodes and persons. */
    public static final String NAME = "[A-Za-z0-9_][A-Za-z0-9._-]{0,62}";

    /** Start of the organizational unit that carries a role. Units such as "admin" exist in many PKIs already. */
    static final String ROLE_PREFIX = "fulcrum-";

    private static final Pattern URI_NAME = Pattern.compile("spiffe://(" + NAME + ")/(node|person)/(" + NAME + ")");

    /** The kind of a certificate's holder. */
    public enum Kind {
        NODE,
        PERSON
    }

    /** Returns the identity of a node. */
    public static Identity node(String site, String name) {
        return new Identity(site, Kind.NODE, name, Optional.empty());
    }

    /** Returns the identity of a person with a role. */
    public static Identity person(String site, String name, Role role) {
        return new Identity(site, Kind.PERSON, name, Optional.of(role));
    }

    /** Reads the identity in a certificate, without verifying the certificate. */
    static Identity of(X509Certificate certificate) throws CertificateException {
        List<Matcher> names = Stream.ofNullable(certificate.getSubjectAlternativeNames())
                .flatMap(Collection::stream)
                .filter(entry -> entry.getFirst().equals(GeneralName.uniformResourceIdentifier))
                .map(entry -> URI_NAME.matcher(entry.get(1).toString()))
                .filter(Matcher::matches)
                .toList();
        if (names.size() != 1) {
            throw new CertificateException("the certificate must have exactly one name of the form"
                    + " spiffe://SITE/node/NAME or spiffe://SITE/person/NAME");
        }
        Matcher uri = names.getFirst();
        return uri.group(2).equals("node")
                ? node(uri.group(1), uri.group(3))
                : new Identity(uri.group(1), Kind.PERSON, uri.group(3), roleIn(certificate));
    }

    private static Optional<Role> roleIn(X509Certificate certificate) {
        X500Name subject =
                X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
        List<String> units = Stream.of(subject.getRDNs(BCStyle.OU))
                .filter(unit -> !unit.isMultiValued())
                .map(unit -> unit.getFirst().getValue().toString())
                .toList();
        return Stream.of(Role.values())
                .filter(role -> units.contains(ROLE_PREFIX + role.word()))
                .findFirst();
    }

    /** Returns whether this is the identity of a node. */
    public boolean isNode() {
        return kind == Kind.NODE;
    }

    @Override
    public String toString() {
        return "spiffe://" + site + (isNode() ? "/node/" : "/person/") + name;
    }
}
