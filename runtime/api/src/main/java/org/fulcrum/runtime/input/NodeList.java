package org.fulcrum.runtime.input;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Reads lists of nodes as Slurm writes them: {@code n1,n3}, {@code n[01-16,20]}, {@code r[1-2]n[1-4]}. */
public final class NodeList {
    /** Max number of names in one list. */
    public static final int MAX_NAMES = 100_000;

    private static final int MAX_NAME_CHARS = 255;
    private static final Pattern ITEM = Pattern.compile("(?:[^,\\s\\[]++|\\[[^\\]]*+]?)++");
    private static final Pattern PART =
            Pattern.compile("\\G(?:([^\\[\\]]+)|\\[([0-9A-Fa-f.]*+:[0-9A-Fa-f:.]*+)]|\\[([^\\[\\]]*)])");
    private static final Pattern RANGE = Pattern.compile("([0-9]{1,9})(?:-([0-9]{1,9}))?");

    private NodeList() {}

    /** Returns whether a text has the form of a list, even if it names only one node. */
    public static boolean isList(String text) {
        return text.contains(",") || text.contains("[") && !text.startsWith("[");
    }

    /**
     * Returns the names in their order. An IPv6 address may stand in brackets.
     *
     * @throws IllegalArgumentException if the list is empty, too long or has a wrong range
     */
    public static List<String> expand(String text) {
        List<String> names = new ArrayList<>();
        for (Matcher item = ITEM.matcher(text); item.find(); ) {
            names.addAll(expandItem(item.group(), MAX_NAMES - names.size()));
        }
        if (names.isEmpty()) {
            throw new IllegalArgumentException("the list of nodes is empty; write n1, n1,n3 or n[1-8]");
        }
        return names;
    }

    private static List<String> expandItem(String item, int room) {
        List<String> names = List.of("");
        Matcher part = PART.matcher(item);
        for (int end = 0; end < item.length(); end = part.end()) {
            if (!part.find()) {
                throw new IllegalArgumentException("a bracket is missing in the list of nodes; write n[1-8]");
            }
            List<String> endings = part.group(3) != null
                    ? numbers(part.group(3))
                    : List.of(part.group(1) != null ? part.group(1) : part.group(2));
            requireRoom((long) names.size() * endings.size(), room);
            if (names.getLast().length() + endings.getLast().length() > MAX_NAME_CHARS) {
                throw new IllegalArgumentException("a name of a node has at most " + MAX_NAME_CHARS + " characters");
            }
            names = names.stream()
                    .flatMap(start -> endings.stream().map(start::concat))
                    .toList();
        }
        return names;
    }

    /** The first number of a range sets the number of digits, as in {@code 08-12}. */
    private static List<String> numbers(String ranges) {
        List<String> numbers = new ArrayList<>();
        for (String text : ranges.split(",", -1)) {
            Matcher range = RANGE.matcher(text.strip());
            if (!range.matches()) {
                throw new IllegalArgumentException("brackets must contain numbers and ranges, as in n[1-8,12]");
            }
            int first = Integer.parseInt(range.group(1));
            int last = range.group(2) == null ? first : Integer.parseInt(range.group(2));
            if (last < first) {
                throw new IllegalArgumentException("the range " + range.group() + " is empty; begin with " + last);
            }
            requireRoom(numbers.size() + 1L + last - first, MAX_NAMES);
            int digits = range.group(1).length();
            IntStream.rangeClosed(first, last)
                    .mapToObj(Integer::toString)
                    .forEach(number -> numbers.add("0".repeat(Math.max(0, digits - number.length())) + number));
        }
        return numbers;
    }

    private static void requireRoom(long count, int room) {
        if (count > room) {
            throw new IllegalArgumentException("a list has at most " + MAX_NAMES + " nodes");
        }
    }
}
