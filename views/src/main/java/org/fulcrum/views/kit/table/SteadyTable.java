package org.fulcrum.views.kit.table;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javafx.collections.ListChangeListener;
import javafx.collections.ObservableListBase;
import javafx.css.PseudoClass;
import javafx.scene.Node;
import javafx.scene.control.Skin;
import javafx.scene.control.TableCell;
import javafx.scene.control.TableColumn;
import javafx.scene.control.TablePosition;
import javafx.scene.control.TableRow;
import javafx.scene.control.TableView;
import javafx.scene.control.skin.VirtualFlow;
import javafx.scene.input.MouseButton;
import javafx.scene.input.MouseEvent;
import org.fulcrum.views.kit.data.HomePalette;
import org.fulcrum.views.kit.data.RowMark;
import org.jspecify.annotations.Nullable;

/**
 * Table whose selection follows the keys of its rows. An update redraws only the visible cells, so its duration does
 * not depend on the number of rows. The table does not sort: its owner passes the rows in their final order.
 *
 * @param <T> type of a row
 */
public final class SteadyTable<T> extends TableView<T> {
    /** With more selected rows, restoring the selection after a change of order would delay the JavaFX thread. */
    private static final int MAX_MOVED_SELECTION = 200;

    /** Property in which JavaFX stores the row where a selection with Shift begins. */
    private static final String ANCHOR = "anchor";

    /** Pseudo-classes for the colours of home nodes. A change of a style class would match all CSS rules again. */
    private static final List<PseudoClass> HOME_COLOURS = IntStream.range(0, HomePalette.SIZE)
            .mapToObj(colour -> PseudoClass.getPseudoClass("home-" + colour))
            .toList();

    private final Items items = new Items();
    private final Set<Redrawable> parts = Collections.newSetFromMap(new WeakHashMap<>());
    private final Function<T, RowMark> mark;
    private IndexedRows<T> rows = new IndexedRows<>(List.of(), row -> row);
    private Runnable selectionListener = () -> {};
    private Runnable dragListener = () -> {};
    private boolean updating;

    /** Creates a table without columns. */
    public SteadyTable(String id, Function<T, RowMark> mark) {
        this.mark = mark;
        setId(id);
        getStyleClass().add("steady-table");
        setItems(items);
        setSortPolicy(table -> true);
        setColumnResizePolicy(CONSTRAINED_RESIZE_POLICY_ALL_COLUMNS);
        setRowFactory(table -> register(new MarkedRow()));
        getSelectionModel().getSelectedCells().addListener((ListChangeListener<Object>) change -> {
            if (!updating) {
                selectionListener.run();
            }
        });
    }

    private <P extends Redrawable> P register(P part) {
        parts.add(part);
        return part;
    }

    /** Adds a column of text that takes a share of the free width. */
    public TableColumn<T, String> addWideColumn(String name, double minWidth, Function<T, String> text) {
        TableColumn<T, String> column = addColumn(name, minWidth, text);
        column.setMaxWidth(Integer.MAX_VALUE);
        column.setPrefWidth(3 * minWidth);
        return column;
    }

    /** Adds a column of short text. */
    public TableColumn<T, String> addColumn(String name, double width, Function<T, String> text) {
        return addCells(name, width, () -> new RowCell((cell, row) -> cell.setText(text.apply(row))));
    }

    /** Adds a column of numbers. */
    public TableColumn<T, String> addNumberColumn(String name, double width, Function<T, String> text) {
        TableColumn<T, String> column = addColumn(name, width, text);
        column.getStyleClass().add("number-column");
        return column;
    }

    /** Adds a column with the coloured name of a home node. */
    public TableColumn<T, String> addHomeColumn(double width, HomePalette palette, Function<T, String> home) {
        TableColumn<T, String> column = addCells(
                "Home",
                width,
                () -> new RowCell((cell, row) -> {
                    String name = home.apply(row);
                    cell.setText(name);
                    int colour = palette.colourNumber(name);
                    for (int i = 0; i < HOME_COLOURS.size(); i++) {
                        cell.pseudoClassStateChanged(HOME_COLOURS.get(i), i == colour);
                    }
                }));
        column.getStyleClass().add("home-column");
        return column;
    }

    private TableColumn<T, String> addCells(String name, double width, Supplier<RowCell> cells) {
        TableColumn<T, String> column = new TableColumn<>(name);
        column.setCellFactory(owner -> register(cells.get()));
        column.setMinWidth(width);
        column.setPrefWidth(1.3 * width);
        column.setMaxWidth(2 * width);
        column.setSortable(false);
        getColumns().add(column);
        return column;
    }

    /** Sets the listener that is called when the user has changed the selection. */
    public void onSelection(Runnable listener) {
        selectionListener = listener;
    }

    /** Sets the listener that is called when the user begins to drag the selected rows. */
    public void onDrag(Runnable listener) {
        dragListener = listener;
    }

    /** Returns whether rows must keep their places: the pointer is over the table, or many rows are selected. */
    public boolean isHeld() {
        return !items.isEmpty() && (isHover() || selectedCount() > MAX_MOVED_SELECTION);
    }

    /** Returns whether the target of a mouse event is a part of a row with content. */
    public boolean isRow(Object target) {
        return target instanceof TableRow<?> row
                ? !row.isEmpty()
                : target instanceof Node node && isRow(node.getParent());
    }

    /** Returns the rows that the table shows now. */
    public IndexedRows<T> rows() {
        return rows;
    }

    /** Returns the number of selected rows. */
    public int selectedCount() {
        return getSelectionModel().getSelectedCells().size();
    }

    /** Returns at most {@code max} of the selected rows. */
    public List<T> selectedRows(int max) {
        return getSelectionModel().getSelectedCells().stream()
                .limit(max)
                .filter(cell -> rowAt(cell.getRow()) != null)
                .map(cell -> rows.list().get(cell.getRow()))
                .toList();
    }

    /** Shows new rows. Rows whose keys were selected stay selected. */
    public void show(IndexedRows<T> next) {
        int[] before = getSelectionModel().getSelectedCells().stream()
                .mapToInt(cell -> cell.getRow())
                .toArray();
        int[] after = Arrays.stream(before)
                .map(position -> positionIn(next, position))
                .filter(position -> position >= 0)
                .toArray();
        int focus = positionIn(next, getFocusModel().getFocusedIndex());
        int anchor = getProperties().get(ANCHOR) instanceof TablePosition<?, ?> at ? positionIn(next, at.getRow()) : -1;
        boolean moved = !Arrays.equals(before, after);
        updating = true;
        try {
            if (moved) {
                getSelectionModel().clearSelection();
            }
            items.replace(next);
            if (moved) {
                restoreSelection(after, focus, anchor);
            }
        } finally {
            updating = false;
        }
        parts.forEach(Redrawable::redraw);
    }

    private int positionIn(IndexedRows<T> next, int position) {
        return rowAt(position) == null ? -1 : next.positionOf(rows.keyAt(position));
    }

    private void restoreSelection(int[] positions, int focus, int anchor) {
        if (positions.length > 0) {
            getSelectionModel().selectIndices(positions[0], Arrays.copyOfRange(positions, 1, positions.length));
        }
        getFocusModel().focus(focus);
        if (anchor >= 0) {
            getProperties().put(ANCHOR, new TablePosition<>(this, anchor, null));
        } else {
            getProperties().remove(ANCHOR);
        }
    }

    /** Selects only the row with a key and scrolls to the row. Returns false if there is no such row. */
    public boolean reveal(Object key) {
        int position = rows.positionOf(key);
        if (position < 0) {
            return false;
        }
        getSelectionModel().clearAndSelect(position);
        if (!isInView(position)) {
            scrollTo(Math.max(0, position - 2));
        }
        return true;
    }

    private boolean isInView(int position) {
        Node part = lookup(".virtual-flow");
        return part instanceof VirtualFlow<?> flow
                && flow.getFirstVisibleCell() != null
                && flow.getLastVisibleCell() != null
                && flow.getFirstVisibleCell().getIndex() < position
                && position < flow.getLastVisibleCell().getIndex();
    }

    private @Nullable T rowAt(int position) {
        return position >= 0 && position < rows.list().size() ? rows.list().get(position) : null;
    }

    /** A row or cell that reads its content from the current rows. */
    private interface Redrawable {
        void redraw();
    }

    /** The rows as JavaFX sees them. Reports only changes of the size, because other changes reset the selection. */
    private final class Items extends ObservableListBase<T> {
        void replace(IndexedRows<T> next) {
            List<T> before = rows.list();
            rows = next;
            beginChange();
            if (size() > before.size()) {
                nextAdd(before.size(), size());
            } else if (size() < before.size()) {
                nextRemove(size(), before.subList(size(), before.size()));
            }
            endChange();
        }

        @Override
        public T get(int index) {
            return rows.list().get(index);
        }

        @Override
        public int size() {
            return rows.list().size();
        }
    }

    private final class MarkedRow extends TableRow<T> implements Redrawable {
        private RowMark shown = RowMark.NONE;

        MarkedRow() {
            addEventHandler(MouseEvent.DRAG_DETECTED, event -> {
                if (isSelected() && event.getButton() == MouseButton.PRIMARY) {
                    dragListener.run();
                    event.consume();
                }
            });
        }

        /** The cells do not read the item. A new item would cause a CSS pass and a layout pass for the whole row. */
        @Override
        protected boolean isItemChanged(@Nullable T before, @Nullable T now) {
            return (before == null) != (now == null);
        }

        @Override
        public void updateIndex(int index) {
            super.updateIndex(index);
            redraw();
        }

        @Override
        public void redraw() {
            T row = rowAt(getIndex());
            RowMark next = row == null ? RowMark.NONE : mark.apply(row);
            if (next != shown) {
                pseudoClassStateChanged(PseudoClass.getPseudoClass(shown.name().toLowerCase(Locale.ROOT)), false);
                pseudoClassStateChanged(PseudoClass.getPseudoClass(next.name().toLowerCase(Locale.ROOT)), true);
                shown = next;
            }
        }
    }

    private final class RowCell extends TableCell<T, String> implements Redrawable {
        private final BiConsumer<TableCell<T, String>, T> draw;

        RowCell(BiConsumer<TableCell<T, String>, T> draw) {
            this.draw = draw;
        }

        @Override
        protected Skin<?> createDefaultSkin() {
            return new SingleLineCellSkin<>(this);
        }

        @Override
        public void updateIndex(int index) {
            super.updateIndex(index);
            redraw();
        }

        @Override
        public void redraw() {
            T row = rowAt(getIndex());
            if (row != null) {
                draw.accept(this, row);
            } else if (getIndex() >= 0) { // JavaFX gives a cell the index -1 shortly before it uses the cell again
                setText("");
            }
        }
    }
}
