package org.fulcrum.views.activity;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javafx.collections.FXCollections;
import javafx.collections.ObservableList;
import javafx.css.PseudoClass;
import javafx.geometry.Pos;
import javafx.scene.control.Label;
import javafx.scene.control.ListCell;
import javafx.scene.control.ListView;
import javafx.scene.control.ProgressBar;
import javafx.scene.control.Tooltip;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.views.activity.ActivityModel.Row;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** List of the moves that are in progress or have recently ended, and of the deaths of nodes. */
public final class ActivityView extends VBox {
    private static final double ROW_HEIGHT = 24;
    private static final double FRAME_HEIGHT = 30;

    private final ListView<Row> list = new ListView<>();
    private final ActivityModel model = new ActivityModel();
    private final ObservableList<Row> rows = FXCollections.observableArrayList();
    private final Label title = Controls.label("section-title", "Activity");
    private final Label hint = Controls.label(
            "drag-hint", "Drag a job or a program onto another node to move it. F1 explains the colours and keys.");
    private final Label emptyText = Controls.label("caption", "No moves yet.");
    private int visibleRows = 1;
    private List<Object> shownContent = List.of();

    /** Creates an empty list. */
    public ActivityView() {
        super(2);
        getStyleClass().add("activity-view");
        list.setItems(rows);
        list.setId("activity-list");
        list.setCellFactory(view -> new RowCell());
        list.setFixedCellSize(ROW_HEIGHT);
        Controls.collapseWhenHidden(list, emptyText);
        list.setAccessibleText("moves, newest first");
        VBox.setVgrow(list, Priority.ALWAYS);

        hint.setId("drag-hint");
        getChildren().addAll(Controls.row(title, emptyText, Controls.space(), hint), list);
        fold();
    }

    /** Shows or hides the hint that chips can be dragged. */
    public void showHint(boolean isWanted) {
        hint.setVisible(isWanted);
    }

    /** Sets the max number of rows that are visible without scrolling. */
    public void setVisibleRows(int count) {
        visibleRows = count;
        fold();
    }

    /** Leaves only the title while the list is empty. */
    private void fold() {
        list.setVisible(!rows.isEmpty());
        emptyText.setVisible(rows.isEmpty());
        setMinHeight(FRAME_HEIGHT + (rows.isEmpty() ? 0 : visibleRows * ROW_HEIGHT));
        setPrefHeight(getMinHeight());
    }

    /** Shows the moves and deaths of a snapshot. While the pointer is over the list, its rows keep their places. */
    public void show(SnapshotIndex cluster) {
        ClusterSnapshot snapshot = cluster.snapshot();
        List<Object> content = List.of(
                snapshot.takenAt().getEpochSecond(),
                snapshot.losses(),
                snapshot.activities().stream()
                        .map(move -> move.plusAge(-move.ageMillis()))
                        .toList());
        // If only the ages have changed, one update per second is enough.
        if (content.equals(shownContent)) {
            return;
        }
        shownContent = content;
        List<Row> latest = model.rows(cluster);
        Row selected = list.getSelectionModel().getSelectedItem();
        if (list.isHover() && !rows.isEmpty()) {
            Map<String, Row> byKey = new HashMap<>();
            latest.forEach(row -> byKey.put(row.key(), row));
            rows.setAll(
                    rows.stream().map(row -> byKey.getOrDefault(row.key(), row)).toList());
        } else {
            rows.setAll(latest);
        }
        if (selected != null) {
            rows.stream()
                    .filter(row -> row.key().equals(selected.key()))
                    .findFirst()
                    .ifPresent(list.getSelectionModel()::select);
        }
        fold();
        long running = latest.stream()
                .filter(row -> row.state() == ActivityModel.State.RUNNING)
                .count();
        title.setText(running == 0 ? "Activity" : "Activity, " + running + " in progress");
    }

    private static final class RowCell extends ListCell<Row> {
        private final FontIcon icon = new FontIcon(Feather.REFRESH_CW);
        private final Label process = column(420, "figure");
        private final Label route = column(140, "figure");
        private final ProgressBar progress = new ProgressBar();
        private final Label detail = column(200, "figure");
        private final Tooltip tooltip = Controls.tooltip("");
        private final Label age = column(90, "caption");
        private final HBox box = new HBox(14, icon, process, route, progress, detail, age);

        RowCell() {
            icon.getStyleClass().add("activity-icon");
            progress.getStyleClass().add("move-progress");
            Controls.collapseWhenHidden(progress);
            progress.setMinWidth(110);
            progress.setPrefWidth(110);
            detail.setMaxWidth(Double.MAX_VALUE);
            detail.setTooltip(tooltip);
            HBox.setHgrow(detail, Priority.ALWAYS);
            age.setAlignment(Pos.CENTER_RIGHT);
            box.setAlignment(Pos.CENTER_LEFT);
            box.setMaxWidth(Double.MAX_VALUE);
            setPrefWidth(0);
        }

        private static Label column(double width, String styleClass) {
            Label label = Controls.label(styleClass);
            label.setMinWidth(width);
            label.setPrefWidth(width);
            return label;
        }

        @Override
        protected void updateItem(Row row, boolean empty) {
            super.updateItem(row, empty);
            setGraphic(empty || row == null ? null : box);
            if (!empty && row != null) {
                show(row);
            }
        }

        private void show(Row row) {
            process.setText(row.process());
            route.setText(row.route());
            progress.setProgress(row.progress());
            progress.setVisible(row.state() == ActivityModel.State.RUNNING);
            detail.setText(row.detail());
            tooltip.setText(row.detail());
            age.setText(row.age());
            icon.setIconCode(icon(row.state()));
            for (ActivityModel.State state : ActivityModel.State.values()) {
                icon.pseudoClassStateChanged(
                        PseudoClass.getPseudoClass(state.name().toLowerCase(Locale.ROOT)), state == row.state());
            }
            setAccessibleText(row.process() + ", " + row.route() + ", " + row.detail());
        }

        private static Feather icon(ActivityModel.State state) {
            return switch (state) {
                case RUNNING -> Feather.REFRESH_CW;
                case SUCCEEDED -> Feather.CHECK_CIRCLE;
                case ENDED -> Feather.STOP_CIRCLE;
                case FAILED -> Feather.ALERT_TRIANGLE;
                case LOST -> Feather.X_OCTAGON;
            };
        }
    }
}
