package org.fulcrum.views.processes;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import javafx.scene.control.TableColumn;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.HomePalette;
import org.fulcrum.views.kit.data.NameOrder;
import org.fulcrum.views.kit.data.ProgramEntry;
import org.fulcrum.views.kit.table.SteadyTable;

/** The columns of the table of programs, and the order that the user has chosen with them. */
final class ProgramColumns {
    /** Min width of a table that shows all columns, in pixels. */
    private static final double WIDE = 1500;

    /** Min width of a table that shows the class of programs, in pixels. */
    private static final double MEDIUM = 1000;

    private final SteadyTable<ProgramEntry> table;
    private final Map<TableColumn<ProgramEntry, ?>, Comparator<ProgramEntry>> orders = new HashMap<>();

    /** Adds the columns to a table. */
    ProgramColumns(SteadyTable<ProgramEntry> table, HomePalette palette) {
        this.table = table;
        sortable(table.addWideColumn("Program", 170, ProgramEntry::name), Comparator.comparing(ProgramEntry::name));
        sortable(table.addHomeColumn(64, palette, p -> p.key().home()), ProgramListing.BY_HOME);
        sortable(
                table.addNumberColumn("PID", 72, p -> Integer.toString(p.key().pid())),
                Comparator.comparingInt(p -> p.key().pid()));
        sortable(
                table.addColumn("Runs on", 76, ProgramEntry::node),
                Comparator.comparing(ProgramEntry::node, NameOrder.INSTANCE));
        text("State", 96, ProgramEntry::state);
        text("User", 60, p -> PlainText.of(p.user()));
        number("CPU", 62, p -> Formats.percent(p.cpuPercent()), p -> asShown(p.cpuPercent()));
        number("Memory", 78, p -> Formats.bytes(p.residentBytes()), p -> (double) p.residentBytes());
        List<TableColumn<ProgramEntry, String>> details = List.of(
                number("Threads", 80, p -> Formats.count(p.threads()), ProcessSnapshot::threads),
                number("Moves", 70, p -> Formats.count(p.moves()), ProcessSnapshot::moves),
                number("Calls home", 100, p -> Formats.count(p.forwardedCalls()), p -> (double) p.forwardedCalls()));
        text("Class", 160, entry -> entry.figure(p -> terms(p.terms())))
                .visibleProperty()
                .bind(table.widthProperty().greaterThanOrEqualTo(MEDIUM));
        table.widthProperty()
                .subscribe(width -> details.forEach(column -> column.setVisible(width.doubleValue() >= WIDE)));
    }

    /** Rounds a percentage like {@link Formats#percent}, so that rows with the same text count as equal. */
    private static double asShown(double percent) {
        return percent < 9.95 ? Math.round(percent * 10) / 10.0 : (double) Math.round(percent);
    }

    private static String terms(ProcessTerms terms) {
        return terms.kind().word() + (terms.automatic() ? "" : ", not automatic");
    }

    private TableColumn<ProgramEntry, String> text(String name, double width, Function<ProgramEntry, String> text) {
        return sortable(table.addColumn(name, width, text), Comparator.comparing(text));
    }

    private TableColumn<ProgramEntry, String> number(
            String name,
            double width,
            Function<ProcessSnapshot, String> text,
            ToDoubleFunction<ProcessSnapshot> value) {
        return sortable(table.addNumberColumn(name, width, p -> p.figure(text)), Comparator.comparingDouble(p -> {
            ProcessSnapshot running = p.running();
            return running == null ? -1 : value.applyAsDouble(running);
        }));
    }

    private TableColumn<ProgramEntry, String> sortable(
            TableColumn<ProgramEntry, String> column, Comparator<ProgramEntry> order) {
        column.setSortable(true);
        orders.put(column, order);
        return column;
    }

    /** Returns the order that the user has chosen. The result may be used on any thread. */
    Comparator<ProgramEntry> order() {
        List<Comparator<ProgramEntry>> chosen = new ArrayList<>();
        for (TableColumn<ProgramEntry, ?> column : table.getSortOrder()) {
            Comparator<ProgramEntry> order = orders.getOrDefault(column, ProgramListing.BY_HOME);
            chosen.add(column.getSortType() == TableColumn.SortType.DESCENDING ? order.reversed() : order);
        }
        return chosen.stream().reduce(Comparator::thenComparing).orElse(ProgramListing.BY_HOME);
    }
}
