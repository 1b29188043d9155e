package org.fulcrum.runtime.security;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * A private key with its certificate.
 *
 * @param chain the certificate of the key, followed by those of intermediate CAs
 */
record CertifiedKey(PrivateKey key, List<X509Certificate> chain) {
    /** New certificates are valid from this time before their creation, because the clocks of nodes differ. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofDays(1);

    private static final Duration AUTHORITY_LIFE = Duration.ofDays(20 * 365);
    private static final SecureRandom RANDOM = new SecureRandom();

    /** Creates a certificate authority (CA). */
    static CertifiedKey newAuthority(Instant now) {
        try {
            KeyPair pair = newPair();
            X500Name name = new X500Name("CN=Fulcrum CA " + HexFormat.of().toHexDigits(RANDOM.nextLong()));
            X509v3CertificateBuilder certificate = builder(name, name, pair, now, AUTHORITY_LIFE)
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
            return sign(certificate, pair, pair.getPrivate());
        } catch (GeneralSecurityException | IOException | OperatorCreationException failed) {
            throw new IllegalStateException("this JVM cannot create a CA: " + failed.getMessage(), failed);
        }
    }

    /** Creates a key for a node or person, and signs its certificate with this CA. */
    CertifiedKey issue(Identity holder, Instant now, Duration life) {
        X500NameBuilder subject = new X500NameBuilder();
        holder.role().ifPresent(role -> subject.addRDN(BCStyle.OU, Identity.ROLE_PREFIX + role.word()));
        subject.addRDN(BCStyle.CN, holder.name());
        X500Name issuer =
                X500Name.getInstance(certificate().getSubjectX500Principal().getEncoded());
        GeneralName uri = new GeneralName(GeneralName.uniformResourceIdentifier, holder.toString());
        KeyPurposeId[] bothEnds = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
        try {
            KeyPair pair = newPair();
            X509v3CertificateBuilder certificate = builder(issuer, subject.build(), pair, now, life)
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                    .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(bothEnds))
                    .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(uri));
            return sign(certificate, pair, key);
        } catch (GeneralSecurityException | IOException | OperatorCreationException failed) {
            throw new IllegalStateException(
                    "cannot issue a certificate for " + holder + ": " + failed.getMessage(), failed);
        }
    }

    X509Certificate certificate() {
        return chain.getFirst();
    }

    /** Checks that the key belongs to the certificate. The two differ while a PKI replaces one file after the other. */
    void requireMatch() throws GeneralSecurityException {
        Signature signature = Signature.getInstance(
                switch (key.getAlgorithm()) {
                    case "EC" -> "SHA256withECDSA";
                    case "RSA" -> "SHA256withRSA";
                    default -> key.getAlgorithm();
                });
        signature.initSign(key);
        byte[] proof = signature.sign();
        signature.initVerify(certificate().getPublicKey());
        if (!signature.verify(proof)) {
            throw new CertificateException("the private key does not belong to the certificate");
        }
    }

    private static KeyPair newPair() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    private static X509v3CertificateBuilder builder(
            X500Name issuer, X500Name subject, KeyPair pair, Instant now, Duration life) {
        return new X509v3CertificateBuilder(
                issuer,
                new BigInteger(127, RANDOM),
                Date.from(now.minus(CLOCK_TOLERANCE)),
                Date.from(now.plus(life)),
                Locale.ROOT,
                subject,
                SubjectPublicKeyInfo.getInstance(pair.getPublic().getEncoded()));
    }

    private static CertifiedKey sign(X509v3CertificateBuilder certificate, KeyPair pair, PrivateKey signer)
            throws OperatorCreationException, CertificateException {
        X509CertificateHolder signed = certificate.build(new JcaContentSignerBuilder("SHA256withECDSA").build(signer));
        return new CertifiedKey(pair.getPrivate(), List.of(new JcaX509CertificateConverter().getCertificate(signed)));
    }
}
