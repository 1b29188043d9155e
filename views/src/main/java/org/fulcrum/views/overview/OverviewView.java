package org.fulcrum.views.overview;

import java.time.Clock;
import java.util.concurrent.Executor;
import javafx.scene.layout.BorderPane;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import org.fulcrum.runtime.api.Archive;
import org.fulcrum.views.decisions.SteadyRecommendations;
import org.fulcrum.views.kit.Screen;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.map.MapView;
import org.fulcrum.views.map.model.MapModel;

/** The first screen: five figures on top, the map below, and what needs attention beside the map. */
public final class OverviewView extends BorderPane implements Screen {
    private static final double MIN_SIDE_WIDTH = 300;
    private static final double MAX_SIDE_WIDTH = 440;
    private static final double SIDE_SHARE = 0.22;

    private final FigureRow figures;
    private final Attention attention;
    private final AttentionList attentionList = new AttentionList();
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
        history = new HistoryBar(archive, mapModel, clock, fxThread);
        getStyleClass().add("overview");
        setMinSize(0, 0);
        HBox tools = new HBox(12, history, map.tools());
        tools.getStyleClass().add("map-tools");
        tools.setMinWidth(0);
        HBox.setHgrow(history, Priority.ALWAYS);
        widthProperty()
                .subscribe(width -> attentionList.setPrefWidth(
                        Math.clamp(width.doubleValue() * SIDE_SHARE, MIN_SIDE_WIDTH, MAX_SIDE_WIDTH)));
        setTop(figures);
        setCenter(new BorderPane(map, tools, null, null, null));
        setRight(attentionList);
    }

    @Override
    public void show(SnapshotIndex cluster) {
        figures.show(cluster);
        attentionList.show(attention.of(cluster));
    }

    /** Shows whether the console receives news of the cluster. */
    public void showConnected(boolean connected) {
        attentionList.showConnected(connected);
    }

    /** Returns the map from an earlier time to the present. */
    public void showPresent() {
        history.showPresent();
    }
}
