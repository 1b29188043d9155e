package org.fulcrum.runtime.slurm.history;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The line of headings. It tells the delimiter, and the places of the columns. */
final class AccountingHeader {
    private static final Pattern DELIMITER = Pattern.compile("[A-Za-z]+([^A-Za-z]+).*");

    private final String delimiter;
    private final int count;
    private final Map<AccountingColumn, Integer> places = new EnumMap<>(AccountingColumn.class);

    /** Throws an {@link IllegalArgumentException} if the line lacks a required heading. */
    AccountingHeader(String line) {
        Matcher first = DELIMITER.matcher(line);
        if (!first.matches()
                || first.group(1).startsWith("  ")
                || !line.toLowerCase(Locale.ROOT).contains("state")) {
            throw new IllegalArgumentException("this must be the headings of `sacct --parsable2`, with a column State");
        }
        delimiter = first.group(1);
        List<String> headings = split(line.toLowerCase(Locale.ROOT));
        count = headings.size();
        for (AccountingColumn column : AccountingColumn.values()) {
            column.headings().stream()
                    .map(heading -> headings.indexOf(heading.toLowerCase(Locale.ROOT)))
                    .filter(place -> place >= 0)
                    .findFirst()
                    .ifPresent(place -> places.put(column, place));
        }
        List<String> missing = missing(AccountingColumn.REQUIRED);
        if (!missing.isEmpty()) {
            throw new IllegalArgumentException(
                    "columns are missing; add " + String.join(",", missing) + " to --format");
        }
    }

    /** Returns whether a line has headings again, as in joined files. */
    static boolean isRepeatedIn(String line) {
        return line.contains("JobID") && line.contains("State") && line.chars().noneMatch(Character::isDigit);
    }

    /** Returns a heading for each group of which no column is present. */
    List<String> missing(List<List<AccountingColumn>> groups) {
        return groups.stream()
                .filter(group -> group.stream().noneMatch(places::containsKey))
                .map(group -> group.getFirst().heading())
                .toList();
    }

    /** Returns whether a line has too few fields. A name or a comment may contain a line break. */
    boolean isIncomplete(List<String> fields) {
        return fields.size() < count;
    }

    int count() {
        return count;
    }

    List<String> split(String line) {
        List<String> fields = new ArrayList<>(count);
        int start = 0;
        for (int end = line.indexOf(delimiter); end >= 0; end = line.indexOf(delimiter, start)) {
            fields.add(line.substring(start, end));
            start = end + delimiter.length();
        }
        fields.add(line.substring(start));
        return fields;
    }

    /**
     * Returns the ways to read a line. sacct does not escape the delimiter, so a job's name or constraint may add
     * fields. Each way gives these fields to another column that the survey does not read.
     */
    List<Function<AccountingColumn, String>> readings(List<String> fields) {
        int surplus = fields.size() - count;
        return surplus == 0
                ? List.of(reading(fields, count, 0))
                : IntStream.range(0, count)
                        .filter(place -> !places.containsValue(place))
                        .mapToObj(place -> reading(fields, place, surplus))
                        .toList();
    }

    private Function<AccountingColumn, String> reading(List<String> fields, int longPlace, int surplus) {
        return column -> {
            Integer place = places.get(column);
            return place == null
                    ? ""
                    : fields.get(place > longPlace ? place + surplus : place).strip();
        };
    }
}
