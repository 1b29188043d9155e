package org.fulcrum.views.kit.data;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.compat.ReasonMarks;

/** Adapts the texts that nodes send to the console. Does not use JavaFX. */
public final class NodeWords {
    private static final Pattern SIZE = Pattern.compile("\\b([0-9]{1,9}(?:\\.[0-9]{1,3})?) ([kMG])B\\b");
    private static final Pattern NUMBERS = Pattern.compile("[0-9]+");
    private static final Pattern NEXT_FINDING = Pattern.compile("; (?=process [0-9])");

    private NodeWords() {}

    /** Returns a text that is safe to show. Converts the decimal sizes in texts of release 0.2. */
    public static String of(String text) {
        return SIZE.matcher(PlainText.of(text))
                .replaceAll(size -> Formats.bytes(Math.round(
                        Double.parseDouble(size.group(1)) * Math.pow(1000, 1 + "kMG".indexOf(size.group(2))))));
    }

    /** Returns why a move has failed. Sentences that differ only in their numbers become one. */
    public static String cause(String failure) {
        return String.join("; ", condensed(List.of(NEXT_FINDING.split(ReasonMarks.withoutRefusal(failure), -1))));
    }

    /** Returns the first of all findings that differ only in their numbers, with their count. */
    public static List<String> condensed(List<String> findings) {
        return findings.stream()
                .collect(Collectors.groupingBy(NodeWords::withoutNumbers, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(alike -> of(alike.getFirst())
                        + (alike.size() > 1 ? " (and " + (alike.size() - 1) + " more like this)" : ""))
                .toList();
    }

    /** Returns what remains of a text for a comparison with its repetitions. */
    public static String withoutNumbers(String text) {
        return NUMBERS.matcher(text).replaceAll("");
    }
}
