package org.fulcrum.views.overview;

import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.Executor;
import javafx.application.Platform;
import javafx.geometry.Pos;
import javafx.scene.control.ToggleButton;
import javafx.scene.layout.BorderPane;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.Archive;
import org.fulcrum.views.decisions.SteadyRecommendations;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.Screen;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.map.MapView;
import org.fulcrum.views.map.model.MapModel;
import org.jspecify.annotations.Nullable;

/** The first screen: five figures on top, the map below, and what needs attention beside the map. */
public final class OverviewView extends BorderPane implements Screen {
    private static final double MIN_SIDE_WIDTH = 300;
    private static final double MAX_SIDE_WIDTH = 440;
    private static final double SIDE_SHARE = 0.22;

    private final FigureRow figures;
    private final Attention attention;
    private final AttentionList attentionList;
    private final NodeTable nodes;
    private final MapView map;
    private final ToggleButton asTable = new ToggleButton("Table");
    private @Nullable SnapshotIndex shown;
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
        attentionList = new AttentionList(
                row -> change(() -> attention.acknowledge(row)), () -> change(attention::showAcknowledged));
        nodes = new NodeTable(commands::showNode);
        history = new HistoryBar(archive, mapModel, clock, fxThread);
        getStyleClass().add("overview");
        setMinSize(0, 0);
        HBox tools = new HBox(8, history, asTable, map.tools());
        tools.setAlignment(Pos.CENTER_LEFT);
        tools.getStyleClass().add("map-tools");
        tools.setMinWidth(0);
        HBox.setHgrow(history, Priority.ALWAYS);
        VBox side = new VBox(map.openJob(), attentionList);
        VBox.setVgrow(attentionList, Priority.ALWAYS);
        side.setMinSize(0, 0);
        attentionList.setMinHeight(0);
        widthProperty()
                .subscribe(width -> side.setPrefWidth(
                        Math.clamp(width.doubleValue() * SIDE_SHARE, MIN_SIDE_WIDTH, MAX_SIDE_WIDTH)));
        setTop(figures);
        BorderPane centre = new BorderPane(map, tools, null, null, null);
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
        attentionList.show(attention.of(cluster));
    }

    /** Shows whether the console receives news of the cluster. */
    public void showConnected(boolean connected) {
        attentionList.showConnected(connected);
    }

    /** Returns to the map of the present. */
    public void showPresent() {
        asTable.setSelected(false);
        history.showPresent();
    }
}
