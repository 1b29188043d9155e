package org.fulcrum.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The commands of a page of the documentation, which a test takes in their order. The paragraph before each block of
 * commands begins with the place, such as "On n1," or "On each machine,".
 */
final class Instructions {
    private static final Pattern PLACE = Pattern.compile("On ([^,]+),");

    private final Deque<Step> steps = new ArrayDeque<>();

    /** A block of commands, the heading of its section, and the place where it runs. */
    record Step(String heading, String place, String commands) {
        boolean runsOn(Machine machine) {
            return place.equals("each machine") || place.equals(machine.name());
        }
    }

    Instructions(Path page) throws IOException {
        for (String section : Files.readString(page).split("\n## ")) {
            String heading = section.lines().findFirst().orElseThrow();
            String[] parts = section.split("```.*\n");
            for (int block = 1; block < parts.length; block += 2) {
                Matcher place = PLACE.matcher(
                        List.of(parts[block - 1].strip().split("\n\n")).getLast());
                assertTrue(place.lookingAt(), "the page does not name the machine for: " + parts[block]);
                steps.add(new Step(heading, place.group(1), parts[block].strip()));
            }
        }
    }

    /** Returns the next step, which must be in the section with this heading. */
    Step next(String heading) {
        Step step = steps.remove();
        assertEquals(heading, step.heading(), "section of: " + step.commands());
        return step;
    }

    List<Step> remaining() {
        return List.copyOf(steps);
    }
}
