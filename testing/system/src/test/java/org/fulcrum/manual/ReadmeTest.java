package org.fulcrum.manual;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.lab.Checkout;
import org.junit.jupiter.api.Test;

/** Checks the figures and the animation of the README. */
class ReadmeTest {
    private static final Path REPOSITORY = Checkout.own();

    /** A row has a value as a link to its result file, and then the value of the baseline. */
    private static final Pattern ROW =
            Pattern.compile("\\| .* \\| \\[(?<value>.*)]\\((?<file>.*)\\) \\| (?<baseline>\\S+ \\S+) .* \\|");

    @Test
    void figuresAreThoseOfTheResultFiles() throws IOException {
        String readme = Files.readString(REPOSITORY.resolve("README.md"));
        String section = readme.split("## Benchmarks", -1)[1].split("\n## ", -1)[0];
        List<String> rows =
                section.lines().filter(line -> line.startsWith("|")).skip(2).toList();
        assertTrue(rows.size() >= 5, section);
        for (String row : rows) {
            Matcher cells = ROW.matcher(row);
            assertTrue(cells.matches(), row);
            String results = Files.readString(REPOSITORY.resolve(cells.group("file")));
            assertTrue(results.contains("| " + cells.group("value") + " | " + cells.group("baseline") + ", "), row);
            assertTrue(section.contains(results.replaceFirst("(?s).* on 2 processors \\(.*?(EPYC|Xeon).*", "$1")), row);
        }
    }

    @Test
    void filmLoopsAndIsShortAndSmall() throws IOException {
        assertTrue(Files.readString(REPOSITORY.resolve("README.md")).contains("(docs/balancing.gif)"));
        Film.assertFitsTheReadme(REPOSITORY.resolve("docs/balancing.gif"));
    }
}
