package org.fulcrum.lab;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.connection.Connection;
import org.fulcrum.runtime.api.connection.ConnectionSettings;
import org.fulcrum.runtime.api.connection.Connector;
import org.fulcrum.runtime.api.connection.ConsoleKey;
import org.jgroups.JChannel;
import org.jgroups.util.DefaultSocketFactory;

/**
 * A program outside of the nodes that tries to use a lab. Its arguments are the cluster, its own address, seeds, and
 * certificates as PEM files. With {@code viewer.pem} it is a console that cordons n1. With any other file it joins as a
 * node, without the checks that Fulcrum makes on its own certificate. If the file is missing, it uses plain TCP.
 */
final class Visitor {
    private static final char[] NO_PASSWORD = {};

    private Visitor() {}

    public static void main(String[] arguments) throws Exception {
        for (String file : List.of(arguments).subList(3, arguments.length)) {
            Path pem = Path.of(file);
            String name = String.valueOf(pem.getFileName()).replace(".pem", "");
            var settings = new ConnectionSettings(
                    name, arguments[0], arguments[1], 0, List.of(arguments[2].split(",")), new ConsoleKey.Person(pem));
            System.out.println("> " + name + ": " + (name.equals("viewer") ? cordon(settings) : join(settings, pem)));
        }
        System.exit(0);
    }

    private static String cordon(ConnectionSettings settings) throws OperatorException {
        try (Connection console = Connector.find().connect(settings)) {
            Waits.until(
                    "the console knows n1",
                    Duration.ofSeconds(60),
                    () -> console.snapshot().node("n1").isPresent());
            return console.orderNode("n1", NodeAvailability.Order.CORDON, "")
                    .handle((done, refused) -> refused == null ? "done" : "refused")
                    .join();
        }
    }

    private static String join(ConnectionSettings settings, Path pem) throws Exception {
        String stack = """
                <config xmlns="urn:org:jgroups">
                  <TCP bind_addr="%s" bind_port="7800" port_range="50" diag.enabled="false"/>
                  <TCPPING initial_hosts="%s" port_range="0" num_discovery_runs="3"/>
                  <FD_ALL3 timeout="8s" interval="2s"/>
                  <pbcast.NAKACK2 use_mcast_xmit="false"/><UNICAST3/><pbcast.STABLE/>
                  <pbcast.GMS print_local_addr="false" join_timeout="%ss"/>
                </config>
                """.formatted(
                        settings.bindAddress(),
                        String.join(",", settings.seeds()),
                        settings.name().equals("valid") ? 60 : 3);
        try (JChannel channel = new JChannel(new ByteArrayInputStream(stack.getBytes(StandardCharsets.UTF_8)))) {
            if (Files.exists(pem)) {
                channel.getProtocolStack().getTransport().setSocketFactory(new DefaultSocketFactory(context(pem)));
            }
            return channel.name(settings.name())
                                    .connect(settings.cluster())
                                    .getView()
                                    .size()
                            > 1
                    ? "joined"
                    : "alone";
        }
    }

    /** Presents the first certificate of the file, and trusts the CA in {@code valid.pem}. */
    private static SSLContext context(Path pem) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        PrivateKey key = KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(block(pem, 0)));
        store.setKeyEntry("own", key, NO_PASSWORD, new Certificate[] {certificate(pem, 1)});
        store.setCertificateEntry("ca", certificate(pem.resolveSibling("valid.pem"), 2));
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, NO_PASSWORD);
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    private static Certificate certificate(Path pem, int index) throws IOException, GeneralSecurityException {
        return CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(block(pem, index)));
    }

    private static byte[] block(Path pem, int index) throws IOException {
        return Base64.getMimeDecoder().decode(Files.readString(pem).split("-----.*-----")[2 * index + 1]);
    }
}
