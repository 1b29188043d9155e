package org.fulcrum.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.lab.Checkout;
import org.fulcrum.lab.Waits;

/**
 * The commands of a page of the manual, which a test takes in their order.
 *
 * <p>In a block of the language {@code console}, a prompt such as {@code n1#} or {@code n1$} names the machine, and
 * root or a user. The lines after a command are its output. Before any other block, the paragraph begins with the
 * place, such as "On n1," or "On each machine,".
 */
public final class Instructions {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Pattern PLACE = Pattern.compile("On ([^,]+),");
    private static final Pattern BLOCK = Pattern.compile("(?s)```(\\w*)\n(.*?)```");
    private static final Pattern COMMAND = Pattern.compile("(?ms)^(n\\d)([#$]) (.*?)\n(.*?)(?=^n\\d[#$] |\\z)");
    private static final Pattern QUESTION = Pattern.compile("(fulcrum (jobs|nodes|ps|events|explain)|cat)\\b.*");

    private final Deque<Step> steps = new ArrayDeque<>();
    private final ShownOutput shown = new ShownOutput();

    /**
     * Commands, the heading of their section, and the place where they run.
     *
     * @param output empty if the page does not show the output
     */
    public record Step(String heading, String place, boolean isOfRoot, String commands, Optional<String> output) {}

    /** Reads a page, given by its path below {@code docs}. */
    public Instructions(String page) throws IOException {
        for (String section :
                Files.readString(Checkout.own().resolve("docs").resolve(page)).split("\n## ")) {
            String heading = section.lines().findFirst().orElseThrow();
            for (MatchResult block : BLOCK.matcher(section).results().toList()) {
                if (block.group(1).equals("console")) {
                    COMMAND.matcher(block.group(2))
                            .results()
                            .forEach(command -> steps.add(new Step(
                                    heading,
                                    command.group(1),
                                    command.group(2).equals("#"),
                                    command.group(3),
                                    Optional.of(command.group(4)))));
                } else {
                    Matcher place = PLACE.matcher(
                            List.of(section.substring(0, block.start()).strip().split("\n\n"))
                                    .getLast());
                    assertTrue(place.lookingAt(), "the page does not name the machine for: " + block.group(2));
                    steps.add(new Step(
                            heading, place.group(1), true, block.group(2).strip(), Optional.empty()));
                }
            }
        }
    }

    /** Lets a word of the page stand for another word in the test. */
    public void replace(String shownWord, String realWord) {
        shown.bind(shownWord, realWord);
    }

    /** Returns the next step, which must be in the section with this heading. */
    public Step next(String heading) {
        Step step = steps.remove();
        assertEquals(heading, step.heading(), "section of: " + step.commands());
        return new Step(heading, step.place(), step.isOfRoot(), shown.withRealWords(step.commands()), step.output());
    }

    /**
     * Runs the remaining steps of a section, and compares their output with the page. Repeats a command that only asks,
     * because news needs time to spread.
     *
     * @param shell runs a step that must succeed, and returns its output and its errors as one text
     */
    public void follow(String heading, Function<Step, String> shell) {
        do {
            Step step = next(heading);
            StringBuilder printed = new StringBuilder();
            BooleanSupplier printsAsShown = () -> {
                printed.replace(0, printed.length(), shell.apply(step));
                return step.output()
                        .map(output -> shown.matches(output, printed.toString()))
                        .orElse(true);
            };
            Supplier<String> difference = () -> "`%s` has printed\n%s\ninstead of\n%s"
                    .formatted(step.commands(), printed, step.output().orElse(""));
            if (QUESTION.matcher(step.commands()).matches()) {
                Waits.until("the output is that of the page", TIMEOUT, printsAsShown, difference::get);
            } else {
                assertTrue(printsAsShown.getAsBoolean(), difference);
            }
        } while (!steps.isEmpty() && steps.element().heading().equals(heading));
    }

    /** Returns the steps that no test has taken yet. */
    public List<Step> remaining() {
        return List.copyOf(steps);
    }
}
