package org.fulcrum.near;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects the tests that are near a change, for {@code ./fulcrum test --near}. This class reads only source files, so
 * nothing must be built first. It runs as a single source file, so it uses only the JDK.
 *
 * <p>A package is near if it was changed, or if it uses a changed package directly. All unit tests of near packages are
 * selected. A lab test class is selected if one of its tags names a changed package or a package around it, without
 * {@code org.fulcrum}. A test class is also selected if it was changed, or if it mentions another changed file that is
 * not product code.
 */
public final class NearTests {
    private static final String ROOT = "org.fulcrum.";
    private static final Pattern PACKAGE =
            Pattern.compile("^package " + ROOT.replace(".", "\\.") + "([\\w.]+);", Pattern.MULTILINE);
    private static final Pattern IMPORT =
            Pattern.compile("^import (?:static )?org\\.fulcrum\\.([a-z.]+)\\.[A-Z]", Pattern.MULTILINE);
    private static final Pattern TAG = Pattern.compile("^@Tag\\(\"([^\"]+)\"\\)", Pattern.MULTILINE);
    private static final Pattern PRODUCT = Pattern.compile(".+/src/main/(?:java|resources)/org/fulcrum/(.+)/[^/]+");
    /** Matches directories with C and shell sources. They count as packages, for example {@code testing.lab}. */
    private static final Pattern DIRECTORY =
            Pattern.compile("((?:native-btl|packaging|testing)/(?!src/|system/|support/)[a-z]+)/.+");

    private static final Pattern TEST = Pattern.compile(".+/src/test/.+");

    private NearTests() {}

    /**
     * A Java source file.
     *
     * @param module Maven module that contains the file
     * @param packageName name of the package, without {@code org.fulcrum}
     */
    private record Source(String module, String packageName, String name, String text) {
        static Source read(Path repository, Path file) {
            try {
                String text = Files.readString(file);
                Matcher declared = PACKAGE.matcher(text);
                String module = repository.relativize(file).toString().replaceFirst("/src/.*", "");
                String name = file.getFileName().toString().replace(".java", "");
                return new Source(module, declared.find() ? declared.group(1) : "", name, text);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        Set<String> imports() {
            return all(IMPORT);
        }

        Set<String> tags() {
            return all(TAG);
        }

        private Set<String> all(Pattern pattern) {
            return pattern.matcher(text).results().map(found -> found.group(1)).collect(Collectors.toSet());
        }

        boolean mentions(Collection<String> words) {
            return words.stream()
                    .anyMatch(word -> Pattern.compile("\\b" + Pattern.quote(word) + "\\b")
                            .matcher(text)
                            .find());
        }
    }

    /**
     * The selected tests.
     *
     * @param modules Maven modules that contain selected tests
     * @param classes full names of the test classes
     */
    public record Selection(Set<String> modules, Set<String> classes) {}

    /**
     * Reads the names of changed files from standard input. Prints the selected Maven modules on the first line and the
     * test classes on the second, separated by commas.
     */
    public static void main(String[] arguments) throws IOException {
        List<String> changed = new String(System.in.readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .toList();
        Selection selection = of(Path.of(arguments[0]), changed);
        System.out.println(String.join(",", selection.modules()));
        System.out.println(String.join(",", selection.classes()));
    }

    /** Selects the tests near these changed files. File names are relative to the repository. */
    public static Selection of(Path repository, Collection<String> changedFiles) throws IOException {
        Set<String> changed = packages(changedFiles);
        Set<String> near = new TreeSet<>(changed);
        for (Source source : sources(repository, "main")) {
            if (source.imports().stream().anyMatch(changed::contains)) {
                near.add(source.packageName());
            }
        }
        List<String> others = changedFiles.stream()
                .filter(file -> !PRODUCT.matcher(file).matches())
                .map(file -> file.substring(file.lastIndexOf('/') + 1))
                .filter(name -> name.contains("."))
                .map(name -> name.replace(".java", ""))
                .toList();

        Set<String> modules = new TreeSet<>();
        Set<String> classes = new TreeSet<>();
        for (Source test : sources(repository, "test")) {
            boolean inLab = test.tags().contains("lab");
            boolean chosen = inLab ? namesAny(test.tags(), changed) : near.contains(test.packageName());
            if (test.name().endsWith("Test") && (chosen || test.mentions(others))) {
                modules.add(test.module());
                classes.add(ROOT + test.packageName() + "." + test.name());
            }
        }
        return new Selection(modules, classes);
    }

    private static boolean namesAny(Set<String> tags, Set<String> packages) {
        return tags.stream().anyMatch(tag -> packages.stream().anyMatch(name -> (name + ".").startsWith(tag + ".")));
    }

    private static Set<String> packages(Collection<String> files) {
        return files.stream()
                .filter(file -> !TEST.matcher(file).matches())
                .flatMap(file -> Stream.of(PRODUCT, DIRECTORY).map(pattern -> pattern.matcher(file)))
                .filter(Matcher::matches)
                .map(matched -> matched.group(1).replace('/', '.'))
                .collect(Collectors.toSet());
    }

    private static List<Source> sources(Path repository, String mainOrTest) throws IOException {
        try (Stream<Path> modules = Files.walk(repository, 2)) {
            return modules.map(module -> module.resolve("src/" + mainOrTest + "/java"))
                    .filter(Files::isDirectory)
                    .flatMap(NearTests::files)
                    .map(file -> Source.read(repository, file))
                    .toList();
        }
    }

    private static Stream<Path> files(Path directory) {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(file -> file.toString().endsWith(".java")).toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
