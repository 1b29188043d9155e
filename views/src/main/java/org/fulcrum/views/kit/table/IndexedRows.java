package org.fulcrum.views.kit.table;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The rows of a table, with the position of each key. Immutable, so the rows can be built off the JavaFX thread.
 *
 * @param <T> type of a row
 */
public final class IndexedRows<T> {
    private final List<T> rows;
    private final Function<T, ?> key;
    private final Map<Object, Integer> positions;

    /** Copies the rows. {@code key} identifies a row across updates. */
    public IndexedRows(List<T> rows, Function<T, ?> key) {
        this.rows = List.copyOf(rows);
        this.key = key;
        positions = HashMap.newHashMap(rows.size());
        for (int i = 0; i < rows.size(); i++) {
            positions.putIfAbsent(key.apply(rows.get(i)), i);
        }
    }

    /** Returns the rows from top to bottom. */
    public List<T> list() {
        return rows;
    }

    /** Returns the key of the row at a position. */
    public Object keyAt(int position) {
        return key.apply(rows.get(position));
    }

    /** Returns the position of the row with a key; -1 if there is no such row. */
    public int positionOf(Object rowKey) {
        return positions.getOrDefault(rowKey, -1);
    }

    /**
     * Returns newer rows at the positions that their keys have here. Rows with new keys come last.
     *
     * @param missing returns the row that fills the place of a row without a successor
     */
    public List<T> inSamePlaces(List<T> newer, UnaryOperator<T> missing) {
        List<T> placed = new ArrayList<>(rows);
        boolean[] replaced = new boolean[rows.size()];
        for (T row : newer) {
            int position = positionOf(key.apply(row));
            if (position < 0) {
                placed.add(row);
            } else {
                placed.set(position, row);
                replaced[position] = true;
            }
        }
        for (int i = 0; i < replaced.length; i++) {
            if (!replaced[i]) {
                placed.set(i, missing.apply(rows.get(i)));
            }
        }
        return placed;
    }
}
