package org.fulcrum.runtime.cli.table;

import com.google.gson.JsonObject;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Stack;
import java.util.function.Predicate;
import org.fulcrum.runtime.cli.text.CommandException;
import org.fulcrum.runtime.cli.text.Table;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.input.NearestWord;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The common part of the verbs that print a table with a choice of columns. */
public abstract class ListingVerb extends Verb {
    @Option(
            names = {"-o", "--output", "--columns"},
            paramLabel = "COLUMNS",
            split = ",",
            description = "Only these columns, with commas between them; wide shows all, and json is --json.")
    private List<String> chosen = new ArrayList<>();

    @Option(
            names = {"--sort", "--sort-by"},
            paramLabel = "COLUMNS",
            parameterConsumer = SortKeys.class,
            description = "Sort by these columns; with a minus, as in -cpu, the largest value comes first.")
    private List<String> sortKeys = new ArrayList<>();

    @Option(
            names = {"--no-headers", "--noheader"},
            description = "Print only the rows.")
    private boolean noHeaders;

    /** Takes the next word even if it begins like an option. */
    static final class SortKeys implements CommandLine.IParameterConsumer {
        @Override
        @SuppressWarnings("JdkObsolete") // picocli passes a Stack
        public void consumeParameters(Stack<String> words, ArgSpec option, CommandSpec verb) {
            if (words.isEmpty()) {
                throw new CommandLine.ParameterException(verb.commandLine(), "--sort needs a column");
            }
            option.<List<String>>getValue().addAll(List.of(words.pop().split(",", -1)));
        }
    }

    @Override
    public final boolean json() {
        return super.json() || chosen.equals(List.of("json"));
    }

    /** Returns whether the user has chosen columns, an order, or rows without headings. */
    protected final boolean hasTableOptions() {
        return !isUsualTable() || !sortKeys.isEmpty();
    }

    private boolean isUsualTable() {
        return !noHeaders && (chosen.isEmpty() || chosen.equals(List.of("json")));
    }

    /**
     * Prints the rows, as a table or as JSON.
     *
     * @param isOwn selects the rows that come first in a table without {@code --sort}
     * @param notes lines for people below the usual table; below other tables, they go to standard error
     */
    protected final void printRows(
            List<Column> columns, List<JsonObject> rows, Predicate<JsonObject> isOwn, List<String> notes) {
        List<JsonObject> sorted = new ArrayList<>(rows);
        sortKeys.stream()
                .map(key -> order(columns, key))
                .reduce(Comparator::thenComparing)
                .or(() -> json() ? Optional.empty() : Optional.of(Comparator.comparing(isOwn.negate()::test)))
                .ifPresent(sorted::sort);
        if (json()) {
            if (!chosen.isEmpty() && !chosen.equals(List.of("json"))) {
                throw CommandException.usage("give either -o or --json");
            }
            print(Tables.array(sorted));
            return;
        }
        // As in ps(1), -o pid=,user= has no headings.
        boolean omitsHeadings =
                noHeaders || !chosen.isEmpty() && chosen.stream().allMatch(name -> name.endsWith("="));
        Table table = isUsualTable() ? Column.usualTable(columns, sorted) : Column.table(shown(columns), sorted);
        (omitsHeadings ? table.withoutHeadings() : table).lines().forEach(out()::println);
        out().flush();
        PrintWriter below = isUsualTable() ? out() : err();
        notes.forEach(below::println);
        below.flush();
    }

    private List<Column> shown(List<Column> columns) {
        if (chosen.isEmpty()) {
            return columns.stream()
                    .filter(column -> column.usualText().isPresent())
                    .toList();
        }
        return chosen.equals(List.of("wide"))
                ? columns
                : chosen.stream()
                        .map(name -> column(columns, name.replaceFirst("=$", "")))
                        .toList();
    }

    private static Comparator<JsonObject> order(List<Column> columns, String key) {
        Comparator<JsonObject> ascending =
                column(columns, key.replaceFirst("^[-+]", "")).order();
        return key.startsWith("-") ? ascending.reversed() : ascending;
    }

    private static Column column(List<Column> columns, String name) {
        return columns.stream()
                .filter(column -> column.isNamed(name))
                .findFirst()
                .orElseThrow(() -> CommandException.usage("unknown column '" + name + "'; "
                        + NearestWord.advice(columns.stream().map(Column::word).toList(), name, "columns")));
    }
}
