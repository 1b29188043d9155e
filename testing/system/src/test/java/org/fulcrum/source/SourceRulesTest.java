package org.fulcrum.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.fulcrum.lab.Checkout;
import org.junit.jupiter.api.Test;

/** Checks rules for source files that no compiler checks. */
class SourceRulesTest {
    private static final Path REPOSITORY = Checkout.own();
    private static final int MAX_CLASSES = 40;
    private static final Pattern INCLUDE = Pattern.compile("#include \"(\\w+)\\.h\"");
    private static final Pattern SHELL_SCRIPT = Pattern.compile("#!.*\\b(ba)?sh\\n");

    @Test
    void noPackageHasMoreThan40Classes() throws IOException {
        Map<String, Integer> classes = new TreeMap<>();
        for (Path file : SourceFiles.all()) {
            if (file.toString().endsWith(".java") && !file.endsWith("package-info.java")) {
                classes.merge(String.valueOf(file.getParent()), 1, Integer::sum);
            }
        }
        assertTrue(classes.containsKey("runtime/linux/src/main/java/org/fulcrum/runtime/abi"), classes.toString());
        classes.values().removeIf(count -> count <= MAX_CLASSES);
        assertEquals(Map.of(), classes);
    }

    /** ShellCheck also checks the files that a script reads with {@code source}. */
    @Test
    void shellScriptsHaveNoWarnings() throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of("shellcheck", "--external-sources", "--check-sourced", "--severity=warning"));
        for (Path file : SourceFiles.all()) {
            String text = Files.readString(REPOSITORY.resolve(file), StandardCharsets.ISO_8859_1);
            if (SHELL_SCRIPT.matcher(text).lookingAt()) {
                command.add(file.toString());
            }
        }
        assertTrue(command.containsAll(List.of("fulcrum", "testing/lab/lab.sh")), command.toString());
        Process check = new ProcessBuilder(command)
                .directory(REPOSITORY.toFile())
                .redirectErrorStream(true)
                .start();
        assertEquals("", new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
        assertEquals(0, check.waitFor());
    }

    /** A C file and its header count as one unit. */
    @Test
    void filesOfTheGuardHaveNoCycleOfIncludes() throws IOException {
        Map<String, Set<String>> included = new TreeMap<>();
        for (Path file : SourceFiles.all()) {
            if (file.startsWith("native-btl/guard")) {
                String unit = String.valueOf(file.getFileName()).replaceFirst("\\.[ch]$", "");
                Set<String> others = included.computeIfAbsent(unit, _ -> new TreeSet<>());
                INCLUDE.matcher(Files.readString(REPOSITORY.resolve(file)))
                        .results()
                        .forEach(found -> others.add(found.group(1)));
                others.remove(unit);
            }
        }
        assertTrue(included.getOrDefault("guard", Set.of()).contains("lease"), included.toString());
        boolean hasShrunk = true;
        while (hasShrunk) {
            hasShrunk = included.values().removeIf(others -> Collections.disjoint(others, included.keySet()));
        }
        assertEquals(Set.of(), included.keySet());
    }
}
