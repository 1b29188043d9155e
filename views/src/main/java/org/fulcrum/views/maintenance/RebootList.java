package org.fulcrum.views.maintenance;

import java.util.List;
import java.util.Locale;
import javafx.geometry.Insets;
import javafx.scene.control.Label;
import javafx.scene.control.ListCell;
import javafx.scene.control.ListView;
import javafx.scene.layout.HBox;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.table.ListSync;
import org.jspecify.annotations.Nullable;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** The nodes of a rolling reboot, each with its jobs below. */
final class RebootList extends ListView<RebootRow> {
    private static final double ROW_HEIGHT = 26;
    private static final double NAME_WIDTH = 270;
    private static final double INDENT = 22;
    private static final int MIN_ROWS = 4;
    private static final int MAX_ROWS = 12;

    private int mostRows;

    RebootList() {
        setId("reboot-rows");
        setAccessibleText("nodes of the rolling reboot, and their jobs");
        setFixedCellSize(ROW_HEIGHT);
        setMinHeight(2 * ROW_HEIGHT + 2);
        setCellFactory(_ -> new RowCell());
    }

    /** Lets the list shrink again. */
    void reset() {
        mostRows = 0;
    }

    /** The list only grows, so that the buttons below it do not jump with each job. */
    void show(List<RebootRow> rows) {
        ListSync.syncValues(getItems(), rows, RebootRow::key);
        mostRows = Math.max(mostRows, rows.size());
        setPrefHeight(ROW_HEIGHT * Math.clamp(mostRows, MIN_ROWS, MAX_ROWS) + 2);
    }

    private static final class RowCell extends ListCell<RebootRow> {
        private final FontIcon icon = new FontIcon(Feather.CIRCLE);
        private final Label name = Controls.label("reboot-name");
        private final Label text = Controls.label("need-text");
        private final HBox box = Controls.row(icon, name, text);

        RowCell() {
            text.setTooltip(Controls.tooltip(""));
            setPrefWidth(0);
        }

        @Override
        protected void updateItem(@Nullable RebootRow row, boolean empty) {
            super.updateItem(row, empty);
            setGraphic(empty || row == null ? null : box);
            if (empty || row == null) {
                return;
            }
            double indent = row.isNode() ? 0 : INDENT;
            box.setPadding(new Insets(0, 0, 0, indent));
            box.getStyleClass()
                    .setAll(
                            "reboot-row",
                            row.isNode() ? "of-node" : "of-job",
                            "state-" + row.state().name().toLowerCase(Locale.ROOT));
            icon.setIconCode(
                    switch (row.state()) {
                        case WAITING -> row.isNode() ? Feather.CIRCLE : Feather.ARROW_RIGHT;
                        case ACTIVE -> Feather.REFRESH_CW;
                        case OBSTACLE -> Feather.ALERT_TRIANGLE;
                        case DONE -> Feather.CHECK_CIRCLE;
                        case FAILED -> Feather.X_OCTAGON;
                    });
            name.setMinWidth(NAME_WIDTH - indent);
            name.setMaxWidth(NAME_WIDTH - indent);
            name.setText(row.name());
            text.setId("step-" + row.key().replaceAll("[^\\w-]", "-"));
            text.setText(row.text());
            text.getTooltip().setText(row.text());
            setAccessibleText(row.name() + ", " + row.text());
        }
    }
}
