package org.fulcrum.runtime.security;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.fulcrum.runtime.platform.TextFile;

/** Reads and writes keys and certificates in the PEM format of OpenSSL. */
final class Pem {
    private Pem() {}

    /** Returns the certificates in a file; at least one. */
    static List<X509Certificate> certificates(Path file) throws IOException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Object block : blocks(file, KeyFiles.read(file))) {
            if (block instanceof X509CertificateHolder certificate) {
                try {
                    certificates.add(new JcaX509CertificateConverter().getCertificate(certificate));
                } catch (CertificateException damaged) {
                    throw new IOException(file + " has a damaged certificate: " + damaged.getMessage(), damaged);
                }
            }
        }
        if (certificates.isEmpty()) {
            throw new IOException(file + " contains no certificate in PEM format");
        }
        return certificates;
    }

    /** Returns the first private key in a file. */
    static PrivateKey privateKey(Path file) throws IOException {
        for (Object block : blocks(file, KeyFiles.readSecret(file))) {
            Object key = block instanceof PEMKeyPair pair ? pair.getPrivateKeyInfo() : block;
            if (key instanceof PrivateKeyInfo info) {
                return new JcaPEMKeyConverter().getPrivateKey(info);
            }
        }
        throw new IOException(file + " contains no private key in PEM format without a passphrase");
    }

    private static List<Object> blocks(Path file, byte[] bytes) throws IOException {
        List<Object> blocks = new ArrayList<>();
        String text = TextFile.decode(bytes).replace("\uFEFF", "").replace("----------BEGIN", "-----\n-----BEGIN");
        try (PEMParser parser = new PEMParser(new StringReader(text))) {
            for (Object block = parser.readObject(); block != null; block = parser.readObject()) {
                blocks.add(block);
            }
        } catch (IOException | IllegalArgumentException | IllegalStateException damaged) {
            throw new IOException(file + " is not a valid PEM file: " + damaged.getMessage(), damaged);
        }
        return blocks;
    }

    static String text(PrivateKey key) {
        return block("PRIVATE KEY", key.getEncoded());
    }

    static String text(List<X509Certificate> certificates) {
        StringBuilder text = new StringBuilder();
        for (X509Certificate certificate : certificates) {
            try {
                text.append(block("CERTIFICATE", certificate.getEncoded()));
            } catch (CertificateException impossible) {
                throw new IllegalStateException("a parsed certificate has an encoding", impossible);
            }
        }
        return text.toString();
    }

    private static String block(String label, byte[] bytes) {
        String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
        return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
    }
}
