package org.fulcrum.runtime.cli;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Moves flags that stand before the verb behind it, as in {@code fulcrum --json ps}. */
final class LeadingFlags {
    /** The launchers find these verbs only in the first place. */
    private static final Set<String> ALWAYS_FIRST = Set.of("node", "run", "mpirun");

    private LeadingFlags() {}

    /** Returns the words in the usual order; unchanged if they begin with no flag, or name no verb. */
    static List<String> moveBehindVerb(List<String> words, CommandLine root) {
        // The value of a flag can be the name of a verb, as in `--user top ps`.
        List<Integer> candidates = IntStream.range(0, words.size())
                .filter(i -> root.getSubcommands().containsKey(words.get(i)))
                .boxed()
                .toList();
        int start = candidates.stream()
                .filter(i -> areFlagsOf(words.subList(0, i), commandAt(words, i, root)))
                .findFirst()
                .orElse(candidates.isEmpty() ? 0 : candidates.getLast());
        if (start == 0) {
            return words;
        }
        CommandLine verb = commandAt(words, start, root);
        if (ALWAYS_FIRST.contains(words.get(start)) && !words.getFirst().matches("-h|--help")) {
            throw new CommandLine.ParameterException(
                    verb, "the flags of " + words.get(start) + " must follow the verb");
        }
        int end = start + (root.equals(verb.getParent()) ? 1 : 2);
        return Stream.of(words.subList(start, end), words.subList(0, start), words.subList(end, words.size()))
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the verb at a position, or its action, as for {@code key status}. */
    private static CommandLine commandAt(List<String> words, int index, CommandLine root) {
        CommandLine verb = Objects.requireNonNull(root.getSubcommands().get(words.get(index)));
        return index + 1 < words.size() ? verb.getSubcommands().getOrDefault(words.get(index + 1), verb) : verb;
    }

    private static boolean areFlagsOf(List<String> words, CommandLine verb) {
        int next = 0;
        while (next < words.size()) {
            String[] parts = words.get(next).split("=", 2);
            OptionSpec flag = verb.getCommandSpec().optionsMap().get(parts[0]);
            if (flag == null) {
                return false;
            }
            next += parts.length == 1 && flag.arity().min() > 0 ? 2 : 1;
        }
        return next == words.size();
    }
}
