package org.fulcrum.near;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.fulcrum.lab.Checkout;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the selection of tests near a change, in a small repository made for this test. Also checks that the tags of
 * all lab test classes in the real repository name existing packages.
 */
class NearTestsTest {
    private static final Path REPOSITORY = Checkout.own();

    @TempDir
    private Path repository;

    /**
     * Creates the repository. In its module {@code a}, package {@code up} uses {@code mid}, and {@code mid} uses
     * {@code low}.
     */
    @BeforeEach
    void makeRepository() throws IOException {
        write("a/src/main/java/org/fulcrum/low/Low.java", "package org.fulcrum.low;");
        write("a/src/main/java/org/fulcrum/mid/Mid.java", "package org.fulcrum.mid;\n\nimport org.fulcrum.low.Low;");
        write("a/src/main/java/org/fulcrum/up/Up.java", "package org.fulcrum.up;\n\nimport org.fulcrum.mid.Mid;");
        write("a/src/test/java/org/fulcrum/low/LowTest.java", "package org.fulcrum.low;");
        write("a/src/test/java/org/fulcrum/mid/MidTest.java", "package org.fulcrum.mid;\n// reads table.md");
        write("a/src/test/java/org/fulcrum/up/UpTest.java", "package org.fulcrum.up;\n// uses Helper");
        write("a/src/test/java/org/fulcrum/up/Helper.java", "package org.fulcrum.up;");
        write(
                "lab/src/test/java/org/fulcrum/lab/LowOnNodesTest.java",
                "package org.fulcrum.lab;\n\n@Tag(\"lab\")\n@Tag(\"low\")");
        write(
                "lab/src/test/java/org/fulcrum/lab/UpOnNodesTest.java",
                "package org.fulcrum.lab;\n\n@Tag(\"lab\")\n@Tag(\"up\")");
    }

    private void write(String file, String text) throws IOException {
        Path target = repository.resolve(file);
        Files.createDirectories(target.getParent());
        String name = target.getFileName().toString().replace(".java", "");
        Files.writeString(target, text + "\nclass " + name + " {}\n");
    }

    private Set<String> selectedTests(String changed) throws IOException {
        return NearTests.of(repository, List.of(changed)).classes();
    }

    @Test
    void changedPackageSelectsItsTestsDependentTestsAndLabTests() throws IOException {
        NearTests.Selection selection = NearTests.of(repository, List.of("a/src/main/java/org/fulcrum/low/Low.java"));
        assertEquals(
                Set.of("org.fulcrum.low.LowTest", "org.fulcrum.mid.MidTest", "org.fulcrum.lab.LowOnNodesTest"),
                selection.classes());
        assertEquals(Set.of("a", "lab"), selection.modules());
    }

    @Test
    void tagIncludesThePackagesBelowIt() throws IOException {
        assertEquals(
                Set.of("org.fulcrum.lab.LowOnNodesTest"),
                selectedTests("a/src/main/java/org/fulcrum/low/part/Part.java"));
        assertEquals(Set.of(), selectedTests("a/src/main/java/org/fulcrum/lower/Lower.java"));
    }

    @Test
    void changedTestSelectsOnlyItself() throws IOException {
        assertEquals(Set.of("org.fulcrum.low.LowTest"), selectedTests("a/src/test/java/org/fulcrum/low/LowTest.java"));
        assertEquals(
                Set.of("org.fulcrum.lab.UpOnNodesTest"),
                selectedTests("lab/src/test/java/org/fulcrum/lab/UpOnNodesTest.java"));
    }

    @Test
    void changedFileSelectsTestsThatMentionIt() throws IOException {
        assertEquals(Set.of("org.fulcrum.up.UpTest"), selectedTests("a/src/test/java/org/fulcrum/up/Helper.java"));
        assertEquals(Set.of("org.fulcrum.mid.MidTest"), selectedTests("docs/table.md"));
        assertEquals(Set.of(), selectedTests("docs/other.md"));
    }

    /**
     * If a package is renamed, its lab test classes must get the new tag. Otherwise, a change of the package would not
     * select them any more.
     */
    @Test
    void tagsOfLabTestsNameExistingPackages() throws IOException {
        Pattern tag = Pattern.compile("^@Tag\\(\"([^\"]+)\"\\)", Pattern.MULTILINE);
        try (Stream<Path> files = Files.walk(REPOSITORY.resolve("testing/system/src/test/java"))) {
            for (Path file :
                    files.filter(f -> f.toString().endsWith("Test.java")).toList()) {
                Set<String> tags = new TreeSet<>();
                tag.matcher(Files.readString(file)).results().forEach(found -> tags.add(found.group(1)));
                if (tags.remove("lab")) {
                    tags.remove("window");
                    assertTrue(
                            !tags.isEmpty() && tags.stream().allMatch(NearTestsTest::packageExists),
                            file + ": " + tags);
                }
            }
        }
    }

    private static boolean packageExists(String name) {
        String directory = name.replace('.', '/');
        try (Stream<Path> modules = Files.walk(REPOSITORY, 2)) {
            return Files.isDirectory(REPOSITORY.resolve(directory))
                    || modules.flatMap(module -> Stream.of("java", "resources")
                                    .map(kind -> module.resolve("src/main", kind, "org/fulcrum", directory)))
                            .anyMatch(Files::isDirectory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
