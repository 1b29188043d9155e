package org.fulcrum.manual;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Compares the output in a page with real output. These parts may differ: the width of columns, times, figures with a
 * unit, ids of jobs, and pids, which pages write as 47NN. An ellipsis stands for any text.
 */
final class ShownOutput {
    private static final String NAME = "\\bj-[a-z0-9]{12}\\b|\\b47\\d\\d\\b";
    private static final String TIME =
            "(?:\\d{4}-\\d\\d-\\d\\d[ T])?\\d\\d:\\d\\d(?::\\d\\d)?(?:Z| ?[+-]\\d\\d:\\d\\d)?";
    private static final String FIGURE = "\\b\\d[\\d.,]* ?(?:(?:ms|s|min|(?:[KMG]i)?B)\\b|%)";
    private static final Pattern PART = Pattern.compile("(?<name>" + NAME + ")|(?<time>" + TIME + ")|(?<figure>"
            + FIGURE + ")|(?<any>\\s*…\\s*)|(?<space>\\s+)|\\w+|.");

    private final Map<String, String> realWords = new HashMap<>();

    void bind(String shownWord, String realWord) {
        realWords.put(shownWord, realWord);
    }

    String withRealWords(String command) {
        return PART.matcher(command)
                .replaceAll(part -> Matcher.quoteReplacement(realWords.getOrDefault(part.group(), part.group())));
    }

    /** After a match, the ids and pids of the page stand for the real ones. */
    boolean matches(String shown, String real) {
        List<String> newNames = new ArrayList<>();
        StringBuilder expected = new StringBuilder();
        for (Matcher part = PART.matcher(shown.strip()); part.find(); ) {
            if (part.group("name") != null && !realWords.containsKey(part.group())) {
                newNames.add(part.group());
                expected.append("(j-[a-z0-9]+|\\d+)");
            } else {
                expected.append(patternOf(part));
            }
        }
        Matcher match = Pattern.compile(expected.toString(), Pattern.DOTALL).matcher(real.strip());
        if (!match.matches()) {
            return false;
        }
        for (int i = 0; i < newNames.size(); i++) {
            bind(newNames.get(i), match.group(i + 1));
        }
        return true;
    }

    private String patternOf(Matcher part) {
        if (part.group("time") != null) {
            return TIME;
        }
        if (part.group("figure") != null) {
            return FIGURE;
        }
        if (part.group("space") != null) {
            return "\\s+";
        }
        return part.group("any") != null ? ".*" : Pattern.quote(realWords.getOrDefault(part.group(), part.group()));
    }
}
