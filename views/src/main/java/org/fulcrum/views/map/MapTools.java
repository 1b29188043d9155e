package org.fulcrum.views.map;

import java.util.function.Consumer;
import javafx.geometry.Pos;
import javafx.scene.control.Button;
import javafx.scene.control.CheckBox;
import javafx.scene.layout.HBox;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.map.model.MapModel;
import org.fulcrum.views.map.model.Zoom;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** Controls for the zoom of the map and the order of its tiles. */
final class MapTools extends HBox {
    private final MapModel model;
    private final CheckBox byTrouble = new CheckBox("Trouble first");
    private final Button zoomOut =
            Controls.iconButton("zoom-out", new FontIcon(Feather.ZOOM_OUT), "Show more nodes (Ctrl and mouse wheel)");
    private final Button zoomIn = Controls.iconButton(
            "zoom-in", new FontIcon(Feather.ZOOM_IN), "Show more of each node (Ctrl and mouse wheel)");

    /** Creates the controls. {@code onZoom} receives the chosen zoom. */
    MapTools(MapModel model, Consumer<Zoom> onZoom) {
        super(4);
        this.model = model;
        setAlignment(Pos.CENTER_RIGHT);
        setMinWidth(USE_PREF_SIZE);
        byTrouble.setId("sort-by-trouble");
        byTrouble.setTooltip(Controls.tooltip("Sort the tiles by trouble instead of by name"));
        byTrouble.setOnAction(event -> model.sortByTrouble(byTrouble.isSelected()));
        Controls.collapseWhenHidden(byTrouble);
        zoomOut.setOnAction(event -> onZoom.accept(model.zoom().farther()));
        zoomIn.setOnAction(event -> onZoom.accept(model.zoom().nearer()));
        getChildren().addAll(byTrouble, zoomOut, zoomIn);
    }

    void render() {
        byTrouble.setVisible(model.zoom() != Zoom.CARDS);
        byTrouble.setSelected(model.sortsByTrouble());
        zoomOut.setDisable(model.zoom() == Zoom.SMALL_TILES);
        zoomIn.setDisable(model.zoom() == Zoom.CARDS);
    }
}
