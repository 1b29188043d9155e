package org.fulcrum.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.fulcrum.lab.Checkout;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Examines the packages without installing them. */
@Tag("lab")
@Tag("packaging.package")
class PackageContentTest {
    private static final String GLIBC_OF_RHEL_9 = "2.34";

    /** The checkout alone could be a short path such as {@code /fulcrum}, which is a part of many other paths. */
    private static final List<String> CHECKOUT_PATHS = Stream.of(
                    "native-btl", "runtime/target", "app/target", "packaging", "target")
            .map(directory -> Checkout.own().resolve(directory).toString())
            .toList();

    @SecondTier
    @Test
    void noFileContainsAPathIntoTheCheckout(@TempDir Path tree) throws IOException {
        for (String name : Packages.NAMES) {
            Checkout.run(
                    "dpkg-deb",
                    "--raw-extract",
                    Packages.deb(name).toString(),
                    tree.resolve(name).toString());
        }
        try (Stream<Path> files = Files.walk(tree)) {
            for (Path file : files.toList()) {
                assertTrue(file.toRealPath().startsWith(tree.toRealPath()), file + " links out of its package");
                if (Files.isRegularFile(file)) {
                    try (InputStream content = Files.newInputStream(file)) {
                        assertNoCheckoutPath(file.toString(), content);
                    }
                }
            }
        }
    }

    private static void assertNoCheckoutPath(String name, InputStream content) throws IOException {
        if (name.endsWith(".jar")) {
            ZipInputStream jar = new ZipInputStream(content);
            for (ZipEntry entry = jar.getNextEntry(); entry != null; entry = jar.getNextEntry()) {
                assertNoCheckoutPath(name + "!" + entry.getName(), jar);
            }
        } else {
            InputStream plain = name.endsWith(".gz") ? new GZIPInputStream(content) : content;
            String text = new String(plain.readAllBytes(), StandardCharsets.ISO_8859_1);
            assertEquals(
                    List.of(), CHECKOUT_PATHS.stream().filter(text::contains).toList(), name);
        }
    }

    @SecondTier
    @Test
    void packagesNeedNoNewerGlibcThanRhel9Has() {
        for (String name : Packages.NAMES) {
            String required = Checkout.run(
                    "rpm",
                    "--query",
                    "--requires",
                    "--package",
                    Packages.rpm(name).toString());
            assertTrue(required.contains("glibc >= " + GLIBC_OF_RHEL_9), required);
        }
    }

    @Test
    void eachLibraryHasALicence() throws IOException {
        List<String> listed = List.of(Files.readString(Checkout.own().resolve("packaging/package/third-party.txt"))
                .split("\\s+"));
        List<String> own = List.of("native", "postal", "runtime", "views");
        List<String> missing = Checkout.run("ls", "app/target/lib")
                .lines()
                .map(jar -> jar.split("-")[0])
                .filter(library -> !own.contains(library) && !listed.contains(library))
                .toList();
        assertEquals(List.of(), missing, "add these libraries to third-party.txt");
    }
}
