package org.fulcrum.views.kit.table;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javafx.scene.control.TableColumn;

/** The order of each sortable column of a table. */
public final class ColumnOrders<T> {
    private final SteadyTable<T> table;
    private final Comparator<T> initial;
    private final Map<TableColumn<T, ?>, Comparator<T>> orders = new HashMap<>();

    /** Creates the orders of a table. {@code initial} applies until the user chooses a column. */
    public ColumnOrders(SteadyTable<T> table, Comparator<T> initial) {
        this.table = table;
        this.initial = initial;
    }

    /** Makes a column sortable, and returns the column. */
    public TableColumn<T, String> add(TableColumn<T, String> column, Comparator<T> order) {
        column.setSortable(true);
        orders.put(column, order);
        return column;
    }

    /** Returns the order that the user has chosen. The result may be used on any thread. */
    public Comparator<T> chosen() {
        List<Comparator<T>> chosen = new ArrayList<>();
        for (TableColumn<T, ?> column : table.getSortOrder()) {
            Comparator<T> order = orders.getOrDefault(column, initial);
            chosen.add(column.getSortType() == TableColumn.SortType.DESCENDING ? order.reversed() : order);
        }
        return chosen.stream().reduce(Comparator::thenComparing).orElse(initial);
    }
}
