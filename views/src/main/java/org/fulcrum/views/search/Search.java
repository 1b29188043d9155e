package org.fulcrum.views.search;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.NameOrder;
import org.fulcrum.views.kit.data.SnapshotIndex;

/** Finds nodes, users and programs that contain all words of a text. Ignores upper and lower case. */
final class Search {
    /** Max number of nodes, and of users, among the matches. */
    static final int MAX_NAMES = 5;

    /** Max number of programs among the matches. */
    static final int MAX_PROGRAMS = 50;

    private static final int COMMAND_CHARACTERS = 70;

    private final SnapshotIndex cluster;
    private final List<String> words;

    private Search(SnapshotIndex cluster, String text) {
        this.cluster = cluster;
        this.words = List.of(text.strip().toLowerCase(Locale.ROOT).split("\\s+", -1));
    }

    /** Returns the matching nodes, then users, then programs. */
    static List<Match> find(SnapshotIndex cluster, String text) {
        Search search = new Search(cluster, text);
        return text.isBlank()
                ? List.of()
                : Stream.of(search.nodes(), search.users(), search.programs())
                        .flatMap(part -> part)
                        .toList();
    }

    private boolean matches(String text) {
        String lowerCase = text.toLowerCase(Locale.ROOT);
        return words.stream().allMatch(lowerCase::contains);
    }

    /** The shortest names come first, so that n1 is found before n10. */
    private Stream<String> bestOf(Stream<String> names) {
        return names.filter(this::matches)
                .distinct()
                .sorted(Comparator.comparingInt(String::length).thenComparing(NameOrder.INSTANCE))
                .limit(MAX_NAMES);
    }

    private Stream<Match> nodes() {
        return bestOf(cluster.allNodes().stream().map(NodeSnapshot::name))
                .map(name -> new Match.OfNode(
                        name,
                        "node, "
                                + (cluster.off(name).isPresent()
                                        ? "off"
                                        : cluster.isDown(name)
                                                ? cluster.downWord(name)
                                                : Formats.quantity(
                                                        cluster.programsOn(name).size(), "program"))));
    }

    private Stream<Match> users() {
        Map<String, Long> programs = cluster.snapshot().processes().stream()
                .collect(Collectors.groupingBy(ProcessSnapshot::user, Collectors.counting()));
        return bestOf(programs.keySet().stream())
                .map(user -> new Match.OfUser(
                        PlainText.of(user), "user, " + Formats.quantity(programs.getOrDefault(user, 0L), "program")));
    }

    private Stream<Match> programs() {
        return cluster.snapshot().processes().stream()
                .filter(program -> matches(String.join(
                        "\n",
                        program.key().toString(),
                        program.node(),
                        program.user(),
                        program.command(),
                        cluster.jobNameOf(program.key()).orElse(""))))
                .limit(MAX_PROGRAMS)
                .map(program -> new Match.OfProgram(
                        program.key(),
                        Formats.program(program.command(), COMMAND_CHARACTERS),
                        "program %s%s, %s"
                                .formatted(
                                        program.key(),
                                        program.user().isEmpty() ? "" : " of " + PlainText.of(program.user()),
                                        cluster.isLost(program)
                                                ? "lost"
                                                : cluster.unreachablePrograms().containsKey(program.key())
                                                        ? "unreachable"
                                                        : "on " + program.node())));
    }
}
