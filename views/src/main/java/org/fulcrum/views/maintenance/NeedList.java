package org.fulcrum.views.maintenance;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import javafx.css.PseudoClass;
import javafx.geometry.Pos;
import javafx.scene.control.Label;
import javafx.scene.control.ListCell;
import javafx.scene.control.ListView;
import javafx.scene.control.ToggleButton;
import javafx.scene.control.Tooltip;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.VBox;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.SignalMenu;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.table.IndexedRows;
import org.fulcrum.views.kit.table.ListSync;
import org.jspecify.annotations.Nullable;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** The jobs and processes that need a node. Each obstacle has buttons. Rows keep their places under the pointer. */
final class NeedList extends ListView<NeedRow> {
    private static final double ROW_HEIGHT = 46;
    private static final int MIN_ROWS = 2;
    private static final int MAX_ROWS = 8;
    private static final PseudoClass OBSTACLE = PseudoClass.getPseudoClass("obstacle");

    private final MaintenanceModel model;
    private final MaintenanceController controller;
    private final List<RowCell> cells = new ArrayList<>();

    NeedList(MaintenanceModel model, MaintenanceController controller) {
        this.model = model;
        this.controller = controller;
        setId("maintenance-rows");
        setAccessibleText("jobs and processes that need the node");
        setFixedCellSize(ROW_HEIGHT);
        setMinHeight(ROW_HEIGHT + 2);
        setCellFactory(_ -> {
            cells.add(new RowCell());
            return cells.getLast();
        });
    }

    void show(List<NeedRow> latest) {
        boolean isHeld = isHover() && !latest.isEmpty() || cells.stream().anyMatch(cell -> cell.signal.isShowing());
        List<NeedRow> rows = isHeld
                ? new IndexedRows<>(getItems(), NeedRow::subject)
                        .inSamePlaces(
                                latest,
                                gone -> new NeedRow(
                                        gone.subject(),
                                        gone.name(),
                                        -1,
                                        "needs the node no longer",
                                        false,
                                        false,
                                        Optional.empty()))
                : latest;
        ListSync.syncValues(getItems(), rows, NeedRow::subject);
        cells.forEach(RowCell::render);
        setPrefHeight(ROW_HEIGHT * Math.clamp(rows.size(), MIN_ROWS, MAX_ROWS) + 2);
    }

    private final class RowCell extends ListCell<NeedRow> {
        private final FontIcon icon = new FontIcon(Feather.ARROW_RIGHT);
        private final Label name = Controls.label("need-name");
        private final Label bytes = Controls.label("caption");
        private final Label text = Controls.label("need-text");
        private final Tooltip tooltip = Controls.tooltip("");
        private final ToggleButton free = toggle(
                "Free it",
                "Its input ends, and its output continues in a file in its working directory",
                controller::free);
        private final SignalMenu signal = new SignalMenu(choice -> withRow(row -> controller.signal(row, choice)));
        private final ToggleButton leave =
                toggle("Leave it", "Do not wait for it. It may die with the machine", controller::leave);
        private final HBox box;

        RowCell() {
            bytes.setMinWidth(USE_PREF_SIZE);
            text.setTooltip(tooltip);
            signal.getStyleClass().add("small");
            VBox words = new VBox(1, Controls.row(name, bytes), text);
            words.setAlignment(Pos.CENTER_LEFT);
            words.setMinWidth(0);
            HBox.setHgrow(words, Priority.ALWAYS);
            Controls.collapseWhenHidden(free, signal, leave);
            box = Controls.row(icon, words, free, signal, leave);
            box.getStyleClass().add("need-row");
            setPrefWidth(0);
        }

        private ToggleButton toggle(String label, String help, Consumer<NeedRow> action) {
            ToggleButton button = new ToggleButton(label);
            button.getStyleClass().add("small");
            button.setMinWidth(USE_PREF_SIZE);
            button.setTooltip(Controls.tooltip(help));
            button.setOnAction(event -> withRow(action));
            return button;
        }

        private void withRow(Consumer<NeedRow> action) {
            Optional.ofNullable(isEmpty() ? null : getItem()).ifPresent(action);
        }

        @Override
        protected void updateItem(@Nullable NeedRow row, boolean empty) {
            super.updateItem(row, empty);
            setGraphic(empty || row == null ? null : box);
            render();
        }

        void render() {
            withRow(this::show);
        }

        private void show(NeedRow row) {
            String id = row.subject().replace(':', '-');
            boolean isFreed = model.has(row.subject(), MaintenanceModel.Choice.FREE);
            boolean isLeft = model.has(row.subject(), MaintenanceModel.Choice.LEAVE);
            boolean isPlanned = model.stage() == MaintenanceModel.Stage.PLANNING;
            name.setText(row.name());
            bytes.setText(row.bytes() < 0 ? "" : Formats.bytes(row.bytes()));
            text.setText((isLeft ? "left here: " : isFreed ? (isPlanned ? "will be freed: " : "being freed: ") : "")
                    + row.text());
            tooltip.setText(row.text());
            icon.setIconCode(row.isObstacle() ? Feather.ALERT_TRIANGLE : Feather.ARROW_RIGHT);
            box.pseudoClassStateChanged(OBSTACLE, row.isObstacle() && !isFreed && !isLeft);
            text.setId("need-" + id);
            free.setId("free-" + id);
            free.setVisible(row.canBeFreed());
            free.setSelected(isFreed);
            free.setDisable(isFreed && !isPlanned);
            signal.setId("signal-" + id);
            signal.setVisible(row.isObstacle() && row.job().isPresent());
            leave.setId("leave-" + id);
            leave.setVisible(row.isObstacle() || isLeft);
            leave.setSelected(isLeft);
            setAccessibleText(row.name() + ", " + text.getText());
        }
    }
}
