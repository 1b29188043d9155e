package org.fulcrum.runtime.cli.table;

import com.google.gson.JsonObject;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.DoubleFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;
import org.fulcrum.runtime.cli.text.Table;
import org.fulcrum.runtime.cli.text.Tables;

/**
 * A column of a table whose rows are JSON objects.
 *
 * @param names the heading, and other names for the command line
 * @param text the cell for a column that the user has chosen
 * @param usualText the cell in the usual table, which may be shortened or marked; empty if the column is not shown
 *     there
 * @param number the value by which a column of numbers is sorted
 */
public record Column(
        List<String> names,
        Function<JsonObject, String> text,
        Optional<Function<JsonObject, String>> usualText,
        Optional<ToDoubleFunction<JsonObject>> number) {
    private static final Pattern DIGITS = Pattern.compile("[0-9]{1,18}");

    /** Returns a column of texts. Commas separate its names. */
    public static Column of(String names, Function<JsonObject, String> text) {
        return new Column(List.of(names.split(",", -1)), text, Optional.of(text), Optional.empty());
    }

    /** Returns a column with the text of a key. */
    public static Column of(String names, String key) {
        return of(names, row -> row.has(key) && !row.get(key).isJsonNull() ? Tables.text(row, key) : "-");
    }

    /** Returns a column with the number of a key. An unknown number is a dash, and smaller than all others. */
    public static Column ofNumber(String names, String key, DoubleFunction<String> format) {
        ToDoubleFunction<JsonObject> value =
                row -> row.has(key) && !row.get(key).isJsonNull() ? Tables.doubleValue(row, key) : -1;
        return of(names + "," + key, row -> value.applyAsDouble(row) < 0 ? "-" : format.apply(value.applyAsDouble(row)))
                .sortedBy(value);
    }

    /** Returns a column with the whole number of a key. */
    public static Column ofCount(String names, String key) {
        return ofNumber(names, key, count -> Long.toString((long) count));
    }

    /** Returns this column as a column of numbers. */
    public Column sortedBy(ToDoubleFunction<JsonObject> value) {
        return new Column(names, text, usualText, Optional.of(value));
    }

    /** Returns this column with another cell in the usual table. */
    public Column usually(Function<JsonObject, String> cell) {
        return new Column(names, text, Optional.of(cell), number);
    }

    /** Returns this column with a dash in some rows. */
    public Column emptyIf(Predicate<JsonObject> isEmpty) {
        Function<JsonObject, String> cell = row -> isEmpty.test(row) ? "-" : text.apply(row);
        return new Column(names, cell, usualText.map(_ -> cell), number);
    }

    /** Returns this column, shown only on request. */
    public Column optional() {
        return new Column(names, text, Optional.empty(), number);
    }

    /** Returns the heading as a word for the command line. */
    String word() {
        return names.getFirst().toLowerCase(Locale.ROOT).replace(' ', '-');
    }

    boolean isNamed(String typed) {
        return names.stream().map(Column::letters).anyMatch(letters(typed)::equalsIgnoreCase);
    }

    private static String letters(String name) {
        return name.replaceAll("[-_ %.]", "");
    }

    /** Returns the ascending order. In texts, n2 comes before n10. */
    Comparator<JsonObject> order() {
        IdentityHashMap<JsonObject, String> keys = new IdentityHashMap<>();
        return number.map(Comparator::comparingDouble)
                .orElseGet(() -> Comparator.comparing(
                        row -> keys.computeIfAbsent(row, this::sortKey), String.CASE_INSENSITIVE_ORDER));
    }

    private String sortKey(JsonObject row) {
        return DIGITS.matcher(text.apply(row))
                .replaceAll(digits -> "0".repeat(18 - digits.group().length()) + digits.group());
    }

    /** Returns the table that a verb shows by default. */
    public static Table usualTable(List<Column> columns, List<JsonObject> rows) {
        return table(
                columns.stream()
                        .flatMap(column -> column.usualText.stream()
                                .map(cell -> new Column(column.names, cell, column.usualText, column.number)))
                        .toList(),
                rows);
    }

    /** Returns a table with exactly these columns. */
    static Table table(List<Column> columns, List<JsonObject> rows) {
        Table table = new Table(columns.stream()
                .map(column -> (column.number.isPresent() ? ">" : "") + column.names.getFirst())
                .toArray(String[]::new));
        rows.forEach(row ->
                table.row(columns.stream().map(column -> column.text.apply(row)).toArray(String[]::new)));
        return table;
    }
}
