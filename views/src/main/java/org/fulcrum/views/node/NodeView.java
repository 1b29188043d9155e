package org.fulcrum.views.node;

import java.time.Clock;
import java.util.List;
import java.util.concurrent.Executor;
import javafx.geometry.Pos;
import javafx.scene.control.Label;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.StackPane;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.operator.Archive;
import org.fulcrum.runtime.api.operator.Jobs;
import org.fulcrum.views.events.EventText;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.Screen;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.HomePalette;
import org.fulcrum.views.kit.data.NodeCommands;
import org.fulcrum.views.kit.data.ProgramCommands;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.kit.table.IndexedRows;
import org.fulcrum.views.kit.table.SteadyTable;
import org.jspecify.annotations.Nullable;

/** Screen for one node, with a list from which the user chooses the node. */
public final class NodeView extends HBox implements Screen {
    /** Part of the screen's height that the charts take. */
    private static final double CHART_SHARE = 0.3;

    /** Part of the width below the charts that the events take. */
    private static final double EVENT_SHARE = 0.38;

    private final Clock clock;
    private final NodePicker picker = new NodePicker(this::choose);
    private final NodeHeader header;
    private final HourCharts charts;
    private final NodePrograms programs;
    private final NodeHistory history;
    private final SteadyTable<ClusterEvent> events = new SteadyTable<>("node-events", EventText::mark);
    private final Label eventNote = Controls.label("placeholder-text");
    private final Label placeholder = Controls.label("placeholder-text", "No node has reported yet.");
    private final VBox details = new VBox(10);
    private @Nullable SnapshotIndex cluster;
    private String node = "";
    private boolean revealPending = true;

    /**
     * Creates an empty screen.
     *
     * @param clock gives the time, and the zone in which times are shown
     * @param fxThread executor that runs tasks on the JavaFX thread
     */
    public NodeView(
            Archive archive,
            Jobs jobs,
            NodeCommands nodeCommands,
            ProgramCommands programCommands,
            HomePalette palette,
            Clock clock,
            Executor fxThread) {
        super(16);
        this.clock = clock;
        header = new NodeHeader(nodeCommands, clock.getZone());
        charts = new HourCharts(clock.getZone());
        programs = new NodePrograms(programCommands, palette, new SlurmJobTable(jobs, fxThread));
        history = new NodeHistory(archive, clock, fxThread, this::showHistory);
        getStyleClass().add("node-view");
        layOut();
    }

    private void layOut() {
        VBox eventBox = eventBox();
        HBox tables = new HBox(10, programs, eventBox);
        programs.setPrefWidth(0);
        HBox.setHgrow(programs, Priority.ALWAYS);
        eventBox.prefWidthProperty().bind(details.widthProperty().multiply(EVENT_SHARE));
        tables.setMinHeight(0);
        tables.setPrefHeight(0);
        VBox.setVgrow(tables, Priority.ALWAYS);
        charts.prefHeightProperty().bind(heightProperty().multiply(CHART_SHARE));
        details.getChildren().addAll(header, charts, tables);
        details.setVisible(false);
        details.setMinWidth(0);
        placeholder.visibleProperty().bind(details.visibleProperty().not());
        StackPane content = new StackPane(placeholder, details);
        content.setPrefWidth(0);
        HBox.setHgrow(content, Priority.ALWAYS);
        getChildren().addAll(picker, content);
    }

    private VBox eventBox() {
        eventNote.setWrapText(true);
        events.setAccessibleText("events of the node");
        events.setPlaceholder(eventNote);
        events.addColumn("Time", 112, event -> Formats.timeOfDay(event.time().toInstant(), clock.getZone()))
                .setMaxWidth(116);
        events.addWideColumn("Event", 100, EventText::summary);
        VBox.setVgrow(events, Priority.ALWAYS);
        HBox head = new HBox(Controls.label("section-title", "Events of the last hour"));
        head.getStyleClass().add("table-head");
        head.setAlignment(Pos.CENTER_LEFT);
        return new VBox(6, head, events);
    }

    @Override
    public void show(SnapshotIndex latest) {
        cluster = latest;
        picker.show(latest);
        if (node.isEmpty()) {
            node = NodePicker.names(latest).stream().findFirst().orElse("");
        }
        if (revealPending && !node.isEmpty()) {
            revealPending = false;
            picker.reveal(node);
        }
        render();
    }

    /** Shows the node with this name. May be called before the first snapshot. */
    public void select(String name) {
        choose(name);
        revealPending = true;
        picker.reveal(name);
    }

    private void choose(String name) {
        if (!name.equals(node)) {
            node = name;
            events.show(new IndexedRows<>(List.of(), event -> event));
            render();
        }
    }

    private void render() {
        if (cluster == null || node.isEmpty()) {
            return;
        }
        NodeStatus status = new NodeStatus(cluster, node);
        details.setVisible(true);
        header.show(status);
        programs.show(status);
        charts.showNow(status.report());
        history.follow(node);
    }

    private void showHistory() {
        List<ClusterEvent> latest = history.events();
        charts.showPast(history.samples(), latest, history.note(), clock.instant());
        eventNote.setText(history.eventNote());
        if (!events.isHeld()) {
            events.show(new IndexedRows<>(latest, event -> event));
        }
    }
}
