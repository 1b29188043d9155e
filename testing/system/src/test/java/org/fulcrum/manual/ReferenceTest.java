package org.fulcrum.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.lab.Checkout;
import org.fulcrum.runtime.cli.CommandTree;
import org.fulcrum.runtime.input.file.ConfigKeys;
import org.fulcrum.runtime.job.Obstacle;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/**
 * Compares the reference with the code. {@code FindingTest}, {@code LogEventTest} and {@code MonitoringTest} check its
 * other tables.
 */
class ReferenceTest {
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");

    private static String page(String name) throws IOException {
        return Files.readString(Checkout.own().resolve("docs").resolve(name));
    }

    /** Returns the words in code font in the first column of the tables whose first heading fits. */
    private static SortedSet<String> firstColumn(String page, String heading) throws IOException {
        return Stream.of(page(page).split("\n\n"))
                .filter(paragraph -> paragraph.startsWith("| " + heading + " |"))
                .flatMap(String::lines)
                .flatMap(row -> CODE.matcher(row.split(" \\| ", -1)[0]).results())
                .map(code -> code.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Reads a static field, or a field of its value, as in {@code DRAIN.limit}. */
    private static Object constant(String className, String path) throws ReflectiveOperationException {
        Class<?> type = Class.forName("org.fulcrum.runtime." + className);
        Object value = type;
        for (String name : path.split("\\.")) {
            Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            value = Objects.requireNonNull(field.get(value));
            type = value.getClass();
        }
        return value;
    }

    @Test
    void configurationHasExactlyTheKeys() throws IOException {
        assertEquals(new TreeSet<>(ConfigKeys.ALL), firstColumn("reference/configuration.md", "key"));
    }

    @Test
    void configurationNamesTheKeysOfAReload() throws Exception {
        String paragraph =
                page("reference/configuration.md").split("## Reload\n\n", -1)[1].split("\n\n", -1)[0];
        assertEquals(
                constant("member.config.LiveConfig", "RELOADABLE_KEYS"),
                CODE.matcher(paragraph).results().map(code -> code.group(1)).collect(Collectors.toSet()));
    }

    @Test
    void commandsHaveEveryVerbAndOnlyRealOptions() throws IOException {
        Map<String, CommandLine> verbs = CommandTree.create((_, _, _) -> 0).getSubcommands();
        Set<String> missing =
                verbs.values().stream().map(CommandLine::getCommandName).collect(Collectors.toCollection(TreeSet::new));
        verbs.values()
                .forEach(verb -> verb.getSubcommands()
                        .keySet()
                        .forEach(name -> missing.add(verb.getCommandName() + " " + name)));
        for (String line : firstColumn("reference/commands.md", "command")) {
            String[] words = line.split(" ", -1);
            CommandLine verb = Objects.requireNonNull(verbs.get(words[0]), line);
            missing.remove(words[0]);
            String help = verb.getUsageMessage()
                    + verb.getSubcommands().values().stream()
                            .map(CommandLine::getUsageMessage)
                            .collect(Collectors.joining());
            Pattern.compile("--[a-z-]+")
                    .matcher(line)
                    .results()
                    .forEach(option -> assertTrue(help.contains(option.group()), line));
            if (words.length > 1) {
                Stream.of(words[1].split("\\W+", -1)).forEach(name -> missing.remove(words[0] + " " + name));
            }
        }
        assertEquals(Set.of(), missing);
    }

    @Test
    void reasonsHaveEveryObstacleOfAJob() throws IOException {
        SortedSet<String> codes =
                Stream.of(Obstacle.values()).map(Obstacle::code).collect(Collectors.toCollection(TreeSet::new));
        codes.add("other-release");
        assertEquals(codes, firstColumn("reference/reasons.md", "code"));
    }

    @Test
    void monitoringHasExactlyTheAlerts() throws IOException {
        assertEquals(
                Pattern.compile("alert: (\\w+)")
                        .matcher(Files.readString(Checkout.own().resolve("packaging/monitoring/alerts.yml")))
                        .results()
                        .map(alert -> alert.group(1))
                        .collect(Collectors.toCollection(TreeSet::new)),
                firstColumn("administrators/monitoring.md", "alert"));
    }

    @ParameterizedTest
    @CsvSource({
        "guests of one node, move.rules.Limits, MAX_GUESTS",
        "programs of one home node that are away, move.rules.Limits, MAX_AWAY",
        "moves that one home node carries out at a time, move.MovePerformer, MAX_MOVES",
        "jobs that a drain moves at a time, lifecycle.JobOperation, DRAIN.limit",
        "threads, move.rules.Limits, MAX_THREADS",
        "mappings, move.rules.Limits, MAX_MAPPINGS",
        "separate ranges of changed pages, move.rules.Limits, MAX_PAGE_RUNS",
        "processes, job.move.JobPreflight, MAX_PROCESSES",
        "entries in scratch directories, job.scratch.ScratchListing, MAX_ENTRIES"
    })
    void limitHasTheValueOfTheCode(String limit, String className, String field) throws Exception {
        String row = String.format(Locale.ROOT, "| %s | %,d", limit, ((Number) constant(className, field)).longValue());
        assertTrue(
                Pattern.compile(Pattern.quote(row) + "[,;]? ")
                        .matcher(page("reference/limits.md"))
                        .find(),
                row);
    }
}
