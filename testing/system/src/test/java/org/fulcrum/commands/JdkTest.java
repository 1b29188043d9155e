package org.fulcrum.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicInteger;
import org.fulcrum.lab.Checkout;
import org.fulcrum.lab.Lab;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code ./fulcrum} on a machine without a JDK. A local server stands for the place of Temurin's archive. */
@Tag("lab")
@Tag("packaging")
@Timeout(120)
class JdkTest {
    /** Hides the installed JDKs, and replaces the cache of the machine. */
    private static final String WITHOUT_JDK = """
            for place in /usr/lib/jvm /opt; do mount -t tmpfs tmpfs $place; done
            mount --bind "$HOME/cache" /var/cache && exec "$0" "$@"
            """;

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final AtomicInteger requests = new AtomicInteger();
    private final Path home;
    private final byte[] archive;

    JdkTest(@TempDir Path home) throws IOException {
        this.home = home;
        Files.createDirectory(home.resolve("cache"));
        program("bin/apt-cache", "exit 100");
        program("jdk-25/bin/java", "echo \"java of $0\"");
        program("jdk-25/bin/javac", "");
        Files.writeString(home.resolve("jdk-25/release"), "JAVA_VERSION=\"25.0.4\"\n");
        archive = Checkout.tryRun("tar", "-czC", home.toString(), "jdk-25").output();
        server.createContext("/", exchange -> {
            requests.incrementAndGet();
            String path = exchange.getRequestURI().getPath();
            if (!path.equals("/silent")) {
                exchange.sendResponseHeaders(path.equals("/missing") ? 404 : 200, archive.length);
                exchange.getResponseBody()
                        .write(
                                path.equals("/changed") ? new byte[archive.length] : archive,
                                0,
                                path.equals("/broken") ? archive.length / 2 : archive.length);
                exchange.getResponseBody().flush();
                exchange.close();
            }
        });
        server.start();
    }

    @AfterEach
    void stopServer() {
        server.stop(0);
    }

    private void program(String path, String commands) throws IOException {
        Path file = home.resolve(path);
        Files.createDirectories(file.getParent());
        Files.setPosixFilePermissions(
                Files.writeString(file, "#!/bin/sh\n" + commands + "\n"), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** Lets micromamba install a JDK whose JVM needs a library of its environment, as that of conda-forge does. */
    private void provideMicromamba() throws IOException {
        program("bin/micromamba", """
                set -e
                case "$*" in *'--override-channels --channel conda-forge openjdk=25') ;; *) exit 2 ;; esac
                while [ "$1" != --prefix ]; do shift; done
                mkdir -p "$2/lib" && cd "$2/lib" && cp -r "$HOME/jdk-25" jvm && mkdir jvm/lib
                gcc -shared -o libextra.so -xc /dev/null
                gcc -shared -o jvm/lib/libzip.so -Wl,--no-as-needed,-rpath,'$ORIGIN/../..' -L. -lextra""");
    }

    private Lab.CommandResult fulcrum(String served, String verb) throws NoSuchAlgorithmException {
        return Checkout.tryRun(
                "env",
                "-i",
                "HOME=" + home,
                "PATH=" + home + "/bin:/usr/sbin:/usr/bin:/bin",
                "FULCRUM_JDK_URL=http://127.0.0.1:" + server.getAddress().getPort() + "/" + served,
                "FULCRUM_JDK_SHA256="
                        + HexFormat.of()
                                .formatHex(MessageDigest.getInstance("SHA-256").digest(archive)),
                "FULCRUM_JDK_TIMEOUT=" + (served.equals("silent") ? 1 : 60),
                "unshare",
                "--mount",
                "sh",
                "-ec",
                WITHOUT_JDK,
                Checkout.own().resolve("fulcrum").toString(),
                verb);
    }

    @Test
    void goodArchiveIsFetchedOnce() throws Exception {
        for (int run = 0; run < 2; run++) {
            assertEquals(
                    "java of /var/cache/fulcrum-jdk/temurin/bin/java\n",
                    fulcrum("good", "--version").requireSuccess());
        }
        assertEquals(1, requests.get());
    }

    @SecondTier
    @ParameterizedTest
    @CsvSource({"changed, has the checksum", "broken, curl: (18)", "missing, 404", "silent, curl: (28)"})
    void failedDownloadLeavesNoJdkAndShowsHowToInstallOne(String served, String cause) throws Exception {
        Lab.CommandResult result = fulcrum(served, "--version");

        assertEquals(78, result.status(), result.errors());
        assertTrue(
                result.errors().contains(cause) && result.errors().contains("apt-get install -y temurin-25-jdk"),
                result.errors());
        assertEquals(
                "download.log",
                Checkout.run("ls", "-A", home + "/cache/fulcrum-jdk").strip());
        fulcrum("good", "--version").requireSuccess();
    }

    @SecondTier
    @Test
    void jdkOfCondaForgeRunsButIsNeverPacked() throws Exception {
        provideMicromamba();
        assertEquals(
                "java of /var/cache/fulcrum-jdk/conda-forge/bin/java\n",
                fulcrum("good", "--version").requireSuccess());
        assertEquals(0, requests.get());

        Lab.CommandResult packing = fulcrum("missing", "package");
        assertEquals(78, packing.status(), packing.errors());
        assertTrue(
                packing.errors().matches("(?s).*cannot go into a package, because it needs \\S+/libextra.so.*"),
                packing.errors());
        assertEquals(1, requests.get());
    }

    @SecondTier
    @Test
    void archiveIsFetchedIfMicromambaFails() throws Exception {
        program("bin/micromamba", "exit 1");
        assertTrue(fulcrum("good", "--version").requireSuccess().contains("/temurin/"));
    }
}
