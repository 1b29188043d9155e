package org.fulcrum.views.map.cards;

import java.util.List;
import java.util.stream.IntStream;
import javafx.geometry.Bounds;
import org.fulcrum.views.kit.table.ListSync;
import org.fulcrum.views.map.model.MapModel;
import org.fulcrum.views.map.model.Zoom;

/**
 * The nodes of one lane as cards. In a small cluster all cards exist, and each row is as high as its cards need. In a
 * large cluster only the cards near the visible rows exist, and each card has room for all its chips.
 */
public final class CardGrid extends NodeGrid {
    private static final double GAP = 12;

    /** Cards also exist this far outside of the visible rows, so that the arrow keys reach them. In pixels. */
    private static final double MARGIN = 40;

    private final MapModel model;
    private final CardPool pool;

    public CardGrid(MapModel model, CardPool pool) {
        this.model = model;
        this.pool = pool;
    }

    private boolean isLarge() {
        return model.cards().size() > Zoom.MAX_CARDS;
    }

    @Override
    void show(List<MapModel.Card> latest, double width, int maxColumns) {
        int columns = Math.min(columnsFor(width, NodeCard.MIN_WIDTH, GAP), Math.max(2, maxColumns));
        arrange(
                latest,
                width,
                columns,
                GAP,
                card -> NodeCard.heightFor(
                        card,
                        model.hasFixedCards()
                                ? model.maxChips()
                                : pool.control(card).slots().slots().size()));
    }

    @Override
    public void showRange(double top, double bottom) {
        IntStream cells = isLarge() ? cellsBetween(top - MARGIN, bottom + MARGIN) : IntStream.range(0, cards().size());
        ListSync.sync(getChildren(), cells.mapToObj(this::place).toList());
    }

    private NodeCard place(int index) {
        NodeCard card = pool.control(cards().get(index));
        Bounds cell = cell(index);
        card.setMinSize(cell.getWidth(), cell.getHeight());
        card.setMaxSize(cell.getWidth(), cell.getHeight());
        card.relocate(cell.getMinX(), cell.getMinY());
        return card;
    }
}
