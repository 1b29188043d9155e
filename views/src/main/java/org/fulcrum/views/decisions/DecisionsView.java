package org.fulcrum.views.decisions;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import javafx.collections.FXCollections;
import javafx.collections.ObservableList;
import javafx.geometry.Pos;
import javafx.scene.control.Label;
import javafx.scene.control.ListView;
import javafx.scene.input.KeyEvent;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.VBox;
import org.fulcrum.views.decisions.DecisionsModel.Row;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.Screen;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.JobCommands;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.kit.data.ProgramCommands;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.kit.table.ListSync;
import org.jspecify.annotations.Nullable;

/**
 * The gains, the recommended moves and the automatic migrations. Enter or the Apply button orders a recommended move.
 * Space shows or hides its reasons.
 */
public final class DecisionsView extends VBox implements Screen {
    private static final String KEYS = "Arrow keys choose, Enter applies, Space shows the reasons";
    private static final double EMPTY_LIST_HEIGHT = 28;
    private static final double ROW_HEIGHT = 56;
    private static final int MAX_VISIBLE_ROWS = 3;

    private final SteadyRecommendations recommendations;
    private final RoomPane rooms;
    private final HistoryPane history;
    private final DecisionsModel model;
    private final DecisionsController controller;
    private final ObservableList<Row> rows = FXCollections.observableArrayList();
    private final ListView<Row> list = new ListView<>(rows);
    private final Label title = Controls.label("section-title");
    private final Label automationText = Controls.label("caption");
    private final Label held = Controls.label("screen-warning", "Paused while you point at a row");
    private final Label emptyText = Controls.label("placeholder-text");
    private final Label keys = Controls.label("caption");

    /** Creates a view of the recommendations of a window. The window passes each snapshot to them first. */
    public DecisionsView(
            SteadyRecommendations recommendations,
            ProgramCommands commands,
            JobCommands jobs,
            Notice.Board notices,
            RoomPane rooms,
            HistoryPane history) {
        super(8);
        this.history = history;
        this.rooms = rooms;
        this.recommendations = recommendations;
        model = new DecisionsModel(recommendations, commands);
        controller = new DecisionsController(recommendations, commands, jobs, notices);
        getStyleClass().add("decisions-view");
        automationText.setId("decisions-mode");
        Controls.collapseWhenHidden(keys);
        emptyText.setId("decisions-nothing");
        emptyText.setWrapText(true);
        title.setMinWidth(USE_PREF_SIZE);
        HBox head = new HBox(16, title, automationText, Controls.space(), held);
        held.setId("decisions-held");
        held.setMinWidth(USE_PREF_SIZE);
        held.setVisible(false);
        head.setAlignment(Pos.BASELINE_LEFT);
        prepareList();
        VBox.setVgrow(history, Priority.ALWAYS);
        setMinHeight(0);
        getChildren().addAll(history.gains(), rooms, head, list, keys, history);
        render();
    }

    private void prepareList() {
        list.setId("decisions-list");
        list.setAccessibleText("recommended moves");
        list.setPlaceholder(emptyText);
        list.setCellFactory(view -> {
            DecisionCell cell = new DecisionCell(this::apply, this::toggle);
            cell.hoverProperty().subscribe((before, over) -> hold());
            return cell;
        });
        list.setMinHeight(EMPTY_LIST_HEIGHT);
        list.addEventFilter(KeyEvent.KEY_PRESSED, event -> {
            switch (event.getCode()) {
                case ENTER -> runOnSelected(this::apply);
                case SPACE -> runOnSelected(this::toggle);
                default -> {
                    return;
                }
            }
            event.consume();
        });
    }

    private void runOnSelected(Consumer<Row> action) {
        Optional.ofNullable(list.getSelectionModel().getSelectedItem()).ifPresent(action);
    }

    private void apply(Row row) {
        controller.apply(row.move());
        render();
    }

    private void toggle(Row row) {
        model.toggle(row.process());
        render();
    }

    @Override
    public void show(SnapshotIndex cluster) {
        rooms.show(cluster);
        history.refresh(cluster.snapshot().takenAt());
        model.apply(cluster);
        render();
        hold();
    }

    /** Keeps the rows in their places while the pointer is on one of them. */
    private void hold() {
        boolean isOnRow = list.isHover()
                && list.lookupAll(".decision-cell").stream()
                        .anyMatch(part -> part.isHover() && part instanceof DecisionCell cell && !cell.isEmpty());
        recommendations.hold(isOnRow);
        held.setVisible(isOnRow);
    }

    private void render() {
        List<Row> latest = model.rows();
        Row selected = list.getSelectionModel().getSelectedItem();
        if (rows.stream()
                .map(Row::key)
                .toList()
                .equals(latest.stream().map(Row::key).toList())) {
            ListSync.syncValues(rows, latest, Row::key);
        } else {
            rows.setAll(latest);
        }
        select(selected == null ? null : selected.key());
        title.setText(latest.isEmpty() ? "Recommendations" : Formats.quantity(latest.size(), "recommendation"));
        VBox.setVgrow(list, latest.stream().anyMatch(Row::expanded) ? Priority.ALWAYS : Priority.NEVER);
        list.setPrefHeight(Math.max(EMPTY_LIST_HEIGHT, ROW_HEIGHT * Math.min(MAX_VISIBLE_ROWS, latest.size())));
        automationText.setText(model.automationText());
        emptyText.setText(model.emptyText());
        keys.setVisible(!latest.isEmpty());
        keys.setText(latest.stream()
                .flatMap(row -> row.refusal().stream())
                .findFirst()
                .map(cause -> "A move " + cause)
                .orElse(KEYS));
    }

    /**
     * Selects the row with the given key. If that row is gone, clears the selection, so that Enter cannot apply a
     * different move.
     */
    private void select(@Nullable String key) {
        rows.stream()
                .filter(row -> row.key().equals(key))
                .findFirst()
                .ifPresentOrElse(list.getSelectionModel()::select, list.getSelectionModel()::clearSelection);
    }
}
