package org.fulcrum.runtime.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real handshakes between members whose keys come from files. The test sets the clocks. */
@Timeout(120)
class CredentialsTest {
    private static final ClusterKey KEY = ClusterKey.create();
    private static final Identity N1 = Identity.node("a", "n1");
    private static final Identity N2 = Identity.node("a", "n2");

    @TempDir
    private Path directory;

    private volatile Instant now = Instant.now().plusSeconds(600);

    private Credentials load(KeySource source, Identity self) throws IOException {
        return Credentials.load(
                self, new FileKeyLoader(source, self, Optional.of(directory.resolve("sites"))), () -> now);
    }

    private Credentials node(Identity self) throws IOException {
        install(KEY, self);
        return load(new KeySource.KeyFile(directory.resolve(self.name())), self);
    }

    private void install(ClusterKey key, Identity node) throws IOException {
        key.replace(directory.resolve(node.name()));
        now = now.plusSeconds(1);
    }

    /** Returns the session at the server. */
    private static SSLSession handshake(Credentials server, Credentials client) throws IOException {
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket outgoing = new Socket(port.getInetAddress(), port.getLocalPort());
                Socket incoming = port.accept()) {
            Thread.startVirtualThread(client.newSocket(outgoing, true)::getSession);
            SSLSocket accepted = server.newSocket(incoming, false);
            accepted.startHandshake();
            return accepted.getSession();
        }
    }

    private static void assertConnects(Credentials server, Credentials client) throws IOException {
        SSLSession session = handshake(server, client);
        assertEquals("TLSv1.3", session.getProtocol());
        assertEquals(client.self(), server.peer(session));
    }

    private static void assertFails(String cause, Executable action) {
        String message = String.valueOf(assertThrows(IOException.class, action).getMessage());
        assertTrue(message.contains(cause), message);
    }

    @Test
    void certificateLastsSevenDaysAndIsRenewedInMemory() throws IOException {
        Credentials n1 = node(N1);
        Credentials n2 = node(N2);
        SSLSession first = handshake(n1, n2);
        now = now.plus(Duration.ofDays(7).minusMinutes(1));
        assertEquals(N2, n1.peer(first));
        now = now.plus(Duration.ofMinutes(2));
        assertFails("spiffe://a/node/n2 expired", () -> n1.peer(first));

        now = Instant.now().minus(Duration.ofDays(8));
        Credentials old = node(Identity.node("a", "n3"));
        now = Instant.now();
        assertConnects(n1, old);
    }

    @Test
    void nodesConnectDuringEachStepOfARotation() throws IOException {
        Credentials n1 = node(N1);
        Credentials n2 = node(N2);
        SSLSession beforeRotation = handshake(n1, n2);
        ClusterKey key = KEY;
        for (ClusterKey.RotationStep step : ClusterKey.RotationStep.values()) {
            assertEquals(step, key.nextStep());
            assertEquals(N2, n1.peer(beforeRotation));
            key = key.rotated();
            install(key, N1);
            assertEquals(key.fingerprint(), n1.fingerprint());
            assertNotEquals(key.fingerprint(), n2.fingerprint());
            assertConnects(n1, n2);
            install(key, N2);
            assertConnects(n2, n1);
        }
        assertFails("another CA", () -> n1.peer(beforeRotation));
    }

    @Test
    void halfCopiedKeyDoesNotReplaceTheLoadedKey() throws IOException {
        Credentials n1 = node(N1);
        Path file = directory.resolve("n1");
        KeyFiles.writeSecret(file, Arrays.copyOf(Files.readAllBytes(file), 300), true);
        assertConnects(n1, node(N2));
        assertFails("is damaged", () -> ClusterKey.read(file));
    }

    @Test
    void keyThatOthersCanReadIsRefused() throws IOException {
        install(KEY, N1);
        Path file =
                Files.setPosixFilePermissions(directory.resolve("n1"), PosixFilePermissions.fromString("rw-r--r--"));
        assertFails("chmod 0400 " + file, () -> ClusterKey.read(file));
    }

    @Test
    void partnerCanVouchOnlyForItsOwnNodes() throws IOException {
        ClusterKey partner = ClusterKey.create();
        Credentials n1 = node(N1);
        Credentials m1 = Credentials.of(partner, Identity.node("b", "m1"), Map.of("a", KEY));
        assertFails("b.pem", () -> handshake(n1, m1));
        Path sites = Files.createDirectory(directory.resolve("sites"));
        Files.writeString(
                sites.resolve("b.pem"), "\uFEFF" + partner.exportAuthorities().replace("\n", "\r\n"));
        Files.writeString(sites.resolve("c.pem"), ClusterKey.create().exportAuthorities());
        Files.writeString(sites.resolve("d.pem"), "damaged");
        now = now.plusSeconds(1);
        assertConnects(n1, m1);
        assertFails(
                "another CA", () -> handshake(n1, Credentials.of(partner, Identity.node("c", "m1"), Map.of("a", KEY))));
        assertFails(
                "person of another site",
                () -> handshake(
                        n1, Credentials.of(partner, Identity.person("b", "ann", Role.ADMIN), Map.of("a", KEY))));
    }

    @Test
    void personFileCarriesTheRoleAndCannotStartANode() throws IOException {
        Identity ann = Identity.person("a", "ann", Role.OPERATOR);
        KeySource.PemFiles files = KeySource.PemFiles.in(directory.resolve("ann.pem"));
        KEY.writeCertificate(files.key(), ann, Duration.ofDays(1));
        Credentials n1 = node(N1);
        SSLSession session = handshake(n1, load(files, Identity.person("a", "root", Role.ADMIN)));
        assertEquals(ann, n1.peer(session));
        n1.forbid(ann::equals);
        assertFails("is forbidden", () -> n1.peer(session));
        assertFails("names spiffe://a/person/ann, but this node is spiffe://a/node/n2", () -> load(files, N2));
    }

    @Test
    void nodeWithoutKeyListensOnLoopbackOnly() throws IOException {
        assertFails("run `fulcrum key new`", () -> SecuritySettings.withoutKey(N1, "10.77.0.1", directory));
        assertConnects(
                SecuritySettings.withoutKey(N1, "127.0.0.1", directory),
                SecuritySettings.withoutKey(N2, "::1", directory));
        assertNotEquals(
                SecuritySettings.withoutKey(N1, "127.0.0.1", directory).fingerprint(),
                SecuritySettings.withoutKey(N1, "127.0.0.1", directory.resolve("other user"))
                        .fingerprint());
        assertFalse(SecuritySettings.DEFAULT
                .withKeys(new KeySource.None())
                .credentials(N1, "10.77.0.1")
                .enabled());
    }

    @ParameterizedTest
    @ValueSource(strings = {"genrsa -traditional", "ecparam -genkey -name secp384r1", "genpkey -algorithm ed25519"})
    void filesOfAnOpenSslPkiAreLoadedAndReloaded(String keyCommand) throws Exception {
        Process openssl = new ProcessBuilder("sh", "-ec", """
                umask 077
                issue() {
                  name=$1 && shift
                  openssl $0 >$name.key
                  openssl req -x509 -key $name.key -subj /CN=$name -out $name.pem "$@"
                }
                issue root
                issue middle -CA root.pem -CAkey root.key
                for file in n1 n1-new n2; do
                  issue $file -CA middle.pem -CAkey middle.key -addext basicConstraints=CA:FALSE \
                    -addext subjectAltName=DNS:host,URI:spiffe://a/node/${file%-new}
                  cat middle.pem >>$file.pem
                done
                """, keyCommand)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(openssl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, openssl.waitFor(), output);
        Credentials n1 = load(pemFiles("n1"), N1);
        Path chain = directory.resolve("n2.pem");
        String middle = Files.readString(directory.resolve("middle.pem"));
        String leaf = Files.readString(chain).replace(middle, "");
        Files.writeString(chain, leaf);
        assertFails("the intermediate CA CN=middle is missing", () -> load(pemFiles("n2"), N2));
        Files.writeString(chain, middle.strip() + leaf, StandardCharsets.UTF_16);
        Credentials n2 = load(pemFiles("n2"), N2);
        assertConnects(n1, n2);

        replaceByNew(".pem");
        assertEquals("CN=n1", handshake(n2, n1).getPeerPrincipal().getName(), "the new key is still missing");
        replaceByNew(".key");
        assertEquals("CN=n1-new", handshake(n2, n1).getPeerPrincipal().getName());
    }

    private void replaceByNew(String suffix) throws IOException {
        Files.move(
                directory.resolve("n1-new" + suffix), directory.resolve("n1" + suffix), StandardCopyOption.ATOMIC_MOVE);
        now = now.plusSeconds(1);
    }

    private KeySource pemFiles(String node) {
        return new KeySource.PemFiles(
                directory.resolve(node + ".pem"), directory.resolve(node + ".key"), directory.resolve("root.pem"));
    }
}
