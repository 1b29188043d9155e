package org.fulcrum.views.overview;

import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import javafx.application.Platform;
import javafx.geometry.Pos;
import javafx.scene.control.Button;
import javafx.scene.control.ToggleButton;
import javafx.scene.layout.BorderPane;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import org.fulcrum.runtime.api.operator.Archive;
import org.fulcrum.runtime.api.reboot.RebootProgress;
import org.fulcrum.views.decisions.SteadyRecommendations;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.Screen;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.map.MapView;
import org.fulcrum.views.map.model.MapModel;
import org.fulcrum.views.tasks.TaskPanel;
import org.jspecify.annotations.Nullable;

/** The first screen: the figures on top, the map below, and the tasks and problems beside the map. */
public final class OverviewView extends BorderPane implements Screen {

    private final FigureRow figures;
    private final Attention attention;
    private final TaskPanel tasks;
    private final SidePanel side;
    private final MapModel mapModel;
    private final Button reboot;
    private final NodeTable nodes;
    private final MapView map;
    private final ToggleButton asTable = new ToggleButton("Table");
    private @Nullable SnapshotIndex shown;
    private Instant latestReboot = Instant.EPOCH;
    private final HistoryBar history;

    /** Creates the screen around a map. The map receives its snapshots from its own controller. */
    public OverviewView(
            MapView map,
            MapModel mapModel,
            SteadyRecommendations recommendations,
            OverviewCommands commands,
            Archive archive,
            Clock clock,
            Executor fxThread) {
        figures = new FigureRow(archive, clock, fxThread);
        attention = new Attention(commands, recommendations, clock.getZone());
        this.map = map;
        this.mapModel = mapModel;
        tasks = new TaskPanel(commands, clock.getZone());
        side = new SidePanel(
                map,
                mapModel,
                tasks,
                new AttentionList(
                        row -> change(() -> attention.acknowledge(row)), () -> change(attention::showAcknowledged)));
        nodes = new NodeTable(commands::showNode, mapModel.nodes(), commands::maintain);
        reboot = Controls.button(
                "map-reboot", "", () -> commands.maintain(mapModel.nodes().names()));
        reboot.getStyleClass().addAll("small", "accent");
        reboot.setVisible(false);
        Controls.collapseWhenHidden(reboot);
        map.onRender(this::showChoices);
        history = new HistoryBar(archive, mapModel, clock, fxThread);
        getStyleClass().add("overview");
        setMinSize(0, 0);
        HBox tools = new HBox(8, history, reboot, asTable, map.tools());
        tools.setAlignment(Pos.CENTER_LEFT);
        tools.getStyleClass().add("map-tools");
        tools.setMinWidth(0);
        HBox.setHgrow(history, Priority.ALWAYS);
        widthProperty().subscribe(width -> {
            side.setWindowWidth(width.doubleValue());
            map.setMinRoom(width.doubleValue() - side.openWidth());
        });
        setTop(figures);
        BorderPane centre = new BorderPane(map, tools, null, null, null);
        centre.setViewOrder(-1); // a dragged job stays visible over the shelf
        setCenter(centre);
        setRight(side);

        asTable.setId("nodes-as-table");
        asTable.getStyleClass().add("small");
        asTable.setMinWidth(USE_PREF_SIZE);
        asTable.setTooltip(Controls.tooltip("Show the nodes as a table that you can sort"));
        asTable.selectedProperty()
                .subscribe((before, isTable) -> change(() -> {
                    history.showPresent();
                    history.setDisable(isTable);
                    map.tools().setDisable(isTable);
                    centre.setCenter(isTable ? nodes : map);
                }));
    }

    private void change(Runnable action) {
        action.run();
        Optional.ofNullable(shown).ifPresent(this::show);
    }

    @Override
    public void show(SnapshotIndex cluster) {
        if (shown == null && !cluster.nodes().isEmpty()) {
            Platform.runLater(map::takeFocus);
        }
        shown = cluster.nodes().isEmpty() && shown == null ? null : cluster;
        nodes.show(cluster);
        history.refresh();
        figures.show(cluster);
        tasks.show(cluster);
        side.show(attention.of(cluster));
        showChoices();
    }

    /** Updates what depends on the user's choices on the map. */
    private void showChoices() {
        side.render();
        RebootProgress progress = shown == null ? RebootProgress.NONE : shown.reboot();
        if (progress.isRunning() && !progress.started().equals(latestReboot)) {
            latestReboot = progress.started();
            mapModel.nodes().set(List.of());
        }
        int selected = mapModel.nodes().names().size();
        reboot.setVisible(selected > 1 && !progress.isRunning());
        reboot.setText("Reboot " + Formats.count(selected) + " nodes…");
    }

    /** Shows whether the console receives news of the cluster. */
    public void showConnected(boolean connected) {
        side.showConnected(connected);
    }

    /** Returns to the map of the present. */
    public void showPresent() {
        asTable.setSelected(false);
        history.showPresent();
    }
}
