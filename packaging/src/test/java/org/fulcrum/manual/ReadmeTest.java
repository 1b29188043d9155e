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

    /** A row of figures has the name of the measurement, and its value as a link to the result file. */
    private static final Pattern ROW =
            Pattern.compile("\\| (?<name>.*) \\| \\[(?<value>.*)]\\((?<file>.*)\\) \\| (?<model>\\w+) \\|");

    @Test
    void figuresAreThoseOfTheResultFiles() throws IOException {
        String readme = Files.readString(REPOSITORY.resolve("README.md"));
        String section = readme.split("## Figures", -1)[1].split("\n## ", -1)[0];
        List<String> rows =
                section.lines().filter(line -> line.startsWith("|")).skip(2).toList();
        assertTrue(rows.size() >= 3, section);
        for (String row : rows) {
            Matcher cells = ROW.matcher(row);
            assertTrue(cells.matches(), row);
            String results = Files.readString(REPOSITORY.resolve(cells.group("file")));
            assertTrue(results.contains("| " + cells.group("name") + " | " + cells.group("value") + " |"), row);
            assertTrue(results.matches("(?s).* on 2 processors \\([^\n]*" + cells.group("model") + ".*"), row);
        }
    }

    @Test
    void ratioOfTheSweepIsThatOfItsResultFile() throws IOException {
        Matcher link = Pattern.compile("\\[([\\d.]+) times]\\((.*?)\\)")
                .matcher(Files.readString(REPOSITORY.resolve("README.md")));
        assertTrue(link.find());
        String mixedJobs = Files.readAllLines(REPOSITORY.resolve(link.group(2))).get(2);
        assertTrue(mixedJobs.contains("GNU parallel | " + link.group(1) + " |"), mixedJobs);
    }

    @Test
    void animationLoopsAndShowsEachPictureLongEnough() throws IOException {
        assertTrue(Files.readString(REPOSITORY.resolve("README.md")).contains("(docs/reboot.gif)"));
        Animation.assertPlaysEndlessly(REPOSITORY.resolve("docs/reboot.gif"));
    }
}
