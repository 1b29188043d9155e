package org.fulcrum.views.map.cards;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javafx.css.PseudoClass;
import javafx.scene.Node;
import javafx.scene.control.Label;
import javafx.scene.layout.VBox;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.table.ListSync;
import org.fulcrum.views.map.model.MapLane;
import org.fulcrum.views.map.model.Zoom;

/** Lane of one site on the map: a header, and the site's nodes. If there is only one site, there is no header. */
public final class SiteLane extends VBox {
    private static final PseudoClass DETACHED = PseudoClass.getPseudoClass("detached");

    private final Optional<LaneHeader> header;
    private final CardGrid cardGrid;
    private final TileGrid tileGrid;
    private final Label emptyText = Controls.label("placeholder-text", "No information about the nodes of this site");
    private NodeGrid grid;

    public SiteLane(Optional<LaneHeader> header, CardGrid cardGrid, TileGrid tileGrid) {
        super(2);
        this.header = header;
        this.cardGrid = cardGrid;
        this.tileGrid = tileGrid;
        this.grid = cardGrid;
        header.ifPresent(head -> getStyleClass().add("site-lane"));
    }

    /** Shows the latest information about the site and its nodes, in a lane of the given width. */
    public void show(MapLane lane, Zoom zoom, double width, CardLayout layout) {
        grid = zoom == Zoom.CARDS ? cardGrid : tileGrid;
        if (zoom != Zoom.CARDS) {
            cardGrid.getChildren().clear();
        }
        grid.show(lane.cards(), Math.max(0, width - (header.isPresent() ? CardLayout.LANE_FRAME_WIDTH : 0)), layout);
        List<Node> parts = new ArrayList<>(header.stream().toList());
        parts.add(lane.cards().isEmpty() ? emptyText : grid);
        ListSync.sync(getChildren(), parts);
        lane.site().ifPresent(site -> {
            header.ifPresent(head -> head.show(site, lane, zoom == Zoom.CARDS && layout.hasShortHeaders()));
            pseudoClassStateChanged(DETACHED, !site.attached());
        });
    }

    /** Returns the grid that the lane shows now. */
    public NodeGrid grid() {
        return grid;
    }

    /** Updates the ages that the header and the tiles show. */
    public void updateAge(long sinceSnapshotMillis) {
        header.ifPresent(head -> head.updateAge(sinceSnapshotMillis));
        tileGrid.updateAge(sinceSnapshotMillis);
    }
}
