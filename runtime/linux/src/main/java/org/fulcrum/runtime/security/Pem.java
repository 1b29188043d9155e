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
import java.util.regex.Pattern;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.fulcrum.runtime.input.file.TextFile;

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
                    throw new IOException(file + " has a damaged certificate; copy the file again", damaged);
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
                try {
                    return new JcaPEMKeyConverter().getPrivateKey(info);
                } catch (IOException unusable) {
                    throw new IOException(
                            file + " has a damaged key, or one of an unknown kind; use an EC or RSA key", unusable);
                }
            }
        }
        throw new IOException(file + " contains no private key in PEM format without a passphrase");
    }

    private static List<Object> blocks(Path file, byte[] bytes) throws IOException {
        List<Object> blocks = new ArrayList<>();
        String text = TextFile.decode(bytes).replace("\uFEFF", "");
        try (PEMParser parser = new PEMParser(new StringReader(text.replace("----------BEGIN", "-----\n-----BEGIN")))) {
            for (Object block = parser.readObject(); block != null; block = parser.readObject()) {
                blocks.add(block);
            }
        } catch (IOException | RuntimeException damaged) { // the library has many kinds of exceptions for bad input
            throw new IOException(
                    file + ":" + lineOfBlock(text, blocks.size())
                            + ": this PEM block is damaged or cut off; copy the file again",
                    damaged);
        }
        return blocks;
    }

    private static long lineOfBlock(String text, int index) {
        return Pattern.compile("-----BEGIN")
                .matcher(text)
                .results()
                .skip(index)
                .findFirst()
                .map(start -> text.substring(0, start.end()).lines().count())
                .orElse(1L);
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
