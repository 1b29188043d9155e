package org.fulcrum.views.drain;

import java.util.List;
import javafx.beans.property.ReadOnlyObjectWrapper;
import javafx.collections.FXCollections;
import javafx.collections.ObservableList;
import javafx.geometry.Pos;
import javafx.scene.control.Label;
import javafx.scene.control.TableCell;
import javafx.scene.control.TableColumn;
import javafx.scene.control.TableView;
import javafx.scene.control.Tooltip;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.table.ListSync;
import org.jspecify.annotations.Nullable;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** Table of the drain pane, with one row per program. */
final class ProgramTable extends TableView<ProgramRow> {
    private static final double ROW_HEIGHT = 30;
    private static final double HEADER_HEIGHT = 42;
    private static final int MAX_ROWS = 9;
    private static final int MIN_ROWS = 3;

    private final ObservableList<ProgramRow> rows = FXCollections.observableArrayList();
    private final TableColumn<ProgramRow, ProgramRow> state = column("Goes to", 300);
    private final Label emptyText = Controls.label("placeholder-text");

    ProgramTable() {
        setId("drain-programs");
        setItems(rows);
        setFixedCellSize(ROW_HEIGHT);
        setMinHeight(HEADER_HEIGHT + ROW_HEIGHT);
        setColumnResizePolicy(CONSTRAINED_RESIZE_POLICY_FLEX_LAST_COLUMN);
        TableColumn<ProgramRow, ProgramRow> program = column("Program", 250);
        program.setCellFactory(shownIn -> new ProgramCell());
        TableColumn<ProgramRow, ProgramRow> memory = column("Memory", 96);
        memory.getStyleClass().add("number-column");
        memory.setCellFactory(shownIn -> new MemoryCell());
        state.setCellFactory(shownIn -> new StateCell());
        getColumns().setAll(List.of(program, memory, state));
        getColumns().forEach(column -> column.setSortable(false));
        getColumns().forEach(column -> column.setReorderable(false));
        setPlaceholder(emptyText);
    }

    private static TableColumn<ProgramRow, ProgramRow> column(String name, double width) {
        TableColumn<ProgramRow, ProgramRow> column = new TableColumn<>(name);
        column.setCellValueFactory(cell -> new ReadOnlyObjectWrapper<>(cell.getValue()));
        column.setPrefWidth(width);
        return column;
    }

    /**
     * Shows the given programs.
     *
     * @param heading title of the last column, which shows where each program goes or why it stays
     * @param textIfEmpty text to show if there are no programs
     */
    void show(List<ProgramRow> programs, String heading, String textIfEmpty) {
        state.setText(heading);
        emptyText.setText(textIfEmpty);
        ListSync.syncValues(rows, programs, ProgramRow::process);
        double height = HEADER_HEIGHT + ROW_HEIGHT * Math.clamp(programs.size(), MIN_ROWS, MAX_ROWS);
        setPrefHeight(height);
    }

    private static final class ProgramCell extends TableCell<ProgramRow, ProgramRow> {
        @Override
        protected void updateItem(@Nullable ProgramRow row, boolean empty) {
            super.updateItem(row, empty);
            setText(empty || row == null ? null : row.command() + "  " + row.process());
        }
    }

    private static final class MemoryCell extends TableCell<ProgramRow, ProgramRow> {
        MemoryCell() {
            setAlignment(Pos.CENTER_RIGHT);
        }

        @Override
        protected void updateItem(@Nullable ProgramRow row, boolean empty) {
            super.updateItem(row, empty);
            setText(empty || row == null ? null : Formats.bytes(row.bytes()));
        }
    }

    /**
     * Shows where a program goes, or a warning icon and the reason why the program stays. The tooltip shows the full
     * text, which may not fit into the column.
     */
    private static final class StateCell extends TableCell<ProgramRow, ProgramRow> {
        private final FontIcon icon = new FontIcon(Feather.ALERT_TRIANGLE);
        private final Tooltip tooltip = Controls.tooltip("");

        StateCell() {
            icon.getStyleClass().add("stays-icon");
        }

        @Override
        protected void updateItem(@Nullable ProgramRow row, boolean empty) {
            super.updateItem(row, empty);
            ProgramRow shown = empty ? null : row;
            setText(shown == null ? null : shown.state());
            setGraphic(shown == null || !shown.blocked() ? null : icon);
            setTooltip(shown == null ? null : tooltip);
            tooltip.setText(shown == null ? "" : shown.state());
        }
    }
}
