package org.fulcrum.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.lab.Checkout;
import org.fulcrum.runtime.cli.CommandTree;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Compares the help texts with the verbs and options that the parsers accept. */
class HelpTest {
    private static final String OPTION = "(?<![\\w-])--([a-z][a-z-]*)";

    private final CommandLine root = CommandTree.create((_, _, _) -> 0);

    private static Set<String> find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Stream<CommandLine> verbsOf(CommandLine command) {
        return command.getSubcommands().values().stream()
                .flatMap(verb -> Stream.concat(Stream.of(verb), verbsOf(verb)));
    }

    @Test
    void overviewListsExactlyTheVerbsOnOneScreen() {
        String help = root.getUsageMessage();

        assertEquals(
                Stream.concat(
                                root.getSubcommands().values().stream().map(CommandLine::getCommandName),
                                Stream.of("console"))
                        .collect(Collectors.toCollection(TreeSet::new)),
                find("  ([a-z]+)", help));
        assertTrue(help.lines().count() < 24 && help.lines().allMatch(line -> line.length() <= 80), help);
    }

    /** The option --batch is only for fulcrum-slurm. */
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            run    ; launcher ; "(?!batch)([a-z-]+)", \\w+_argument
            mpirun ; mpirun   ; "--([a-z-]+)=?"
            """)
    void bothHelpTextsOfALauncherHaveExactlyItsOptions(String verb, String directory, String pattern)
            throws IOException {
        Set<String> accepted = find(
                pattern, Files.readString(Checkout.own().resolve("native-btl", directory, "fulcrum-" + verb + ".c")));
        String ofJar = Objects.requireNonNull(root.getSubcommands().get(verb)).getUsageMessage();

        assertEquals(
                accepted,
                find(
                        OPTION,
                        Checkout.tryRun("native-btl/target/native/fulcrum-" + verb, "--help")
                                .text()));
        assertEquals(accepted, find(OPTION, ofJar.substring(0, ofJar.indexOf("Examples:"))));
    }

    /** Picocli lists the options of the other verbs, but their descriptions and examples are written by hand. */
    @Test
    void helpOfAVerbMentionsOnlyOptionsThatItAccepts() {
        assertEquals(
                List.of(),
                verbsOf(root)
                        .filter(verb -> !verb.getCommandName().matches("run|mpirun"))
                        .flatMap(HelpTest::unknownOptions)
                        .toList());
    }

    private static Stream<String> unknownOptions(CommandLine verb) {
        String name = verb.getCommandSpec().qualifiedName();
        String withoutOtherCommands = verb.getUsageMessage().replaceAll("`[^`]*`|(?!" + name + ")fulcrum .*", "");
        return find(OPTION, withoutOtherCommands).stream()
                .map("--"::concat)
                .filter(option -> Stream.concat(Stream.of(verb), verbsOf(verb))
                        .map(CommandLine::getCommandSpec)
                        .noneMatch(spec -> spec.optionsMap().containsKey(option)
                                || spec.negatedOptionsMap().containsKey(option)))
                .map(option -> name + " " + option);
    }
}
