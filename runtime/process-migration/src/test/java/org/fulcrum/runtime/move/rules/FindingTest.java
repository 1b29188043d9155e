package org.fulcrum.runtime.move.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.fulcrum.testing.RepositoryFiles;
import org.junit.jupiter.api.Test;

/**
 * Checks that the table in docs/reference/reasons.md contains all findings of the preflight. The test writes the
 * correct table to {@value #CORRECT_TABLE}.
 */
class FindingTest {
    private static final Path DOCUMENT = RepositoryFiles.get("docs/reference/reasons.md");
    private static final String CORRECT_TABLE = "target/findings.md";
    private static final String BEGIN = "<!-- from Finding: begin -->\n";
    private static final String END = "<!-- end -->\n";

    @Test
    void documentContainsAllFindings() throws IOException {
        String expected = Arrays.stream(Finding.values())
                .map(f -> "| `%s` | %s | %s |\n".formatted(f.code(), f.meaning(), f.remedy()))
                .collect(Collectors.joining("", "\n| reason | because | what to do |\n|---|---|---|\n", "\n"));
        Files.writeString(Path.of(CORRECT_TABLE), expected);
        String text = Files.readString(DOCUMENT);
        assertEquals(expected, text.substring(text.indexOf(BEGIN) + BEGIN.length(), text.indexOf(END)));
    }
}
