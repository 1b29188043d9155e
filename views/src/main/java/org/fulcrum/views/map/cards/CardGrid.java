package org.fulcrum.views.map.cards;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import javafx.geometry.Bounds;
import org.fulcrum.views.kit.table.ListSync;
import org.fulcrum.views.map.model.MapCard;
import org.fulcrum.views.map.model.MapModel;
import org.fulcrum.views.map.model.Zoom;

/**
 * The nodes of one lane as cards. In a small cluster all cards exist, and each row is as high as its cards need. In a
 * large cluster only the cards near the visible rows exist. No height changes while the user points at the map.
 */
public final class CardGrid extends NodeGrid {
    /** Cards also exist this far outside of the visible rows, so that the arrow keys reach them. In pixels. */
    private static final double MARGIN = 40;

    private final MapModel model;
    private final CardPool pool;
    private final Map<String, Double> heights = new HashMap<>();
    private Optional<CardLayout> layout = Optional.empty();

    public CardGrid(MapModel model, CardPool pool) {
        this.model = model;
        this.pool = pool;
    }

    private boolean isLarge() {
        return model.cards().size() > Zoom.MAX_CARDS;
    }

    @Override
    void show(List<MapCard> latest, double width, CardLayout wanted) {
        if (!model.isHeld() || !layout.equals(Optional.of(wanted))) {
            heights.clear();
        }
        layout = Optional.of(wanted);
        arrange(
                latest,
                width,
                wanted.columns(),
                CardLayout.GAP,
                card -> heights.computeIfAbsent(
                        card.name(),
                        _ -> NodeCard.heightFor(
                                card,
                                model.hasFixedCards()
                                        ? wanted.chipRows()
                                        : Math.max(
                                                wanted.chipRows(),
                                                pool.control(card).wantedRows(wanted.chipColumns())))));
    }

    @Override
    public void showRange(double top, double bottom) {
        IntStream cells = isLarge() ? cellsBetween(top - MARGIN, bottom + MARGIN) : IntStream.range(0, cards().size());
        ListSync.sync(getChildren(), cells.mapToObj(this::place).toList());
    }

    private NodeCard place(int index) {
        NodeCard card = pool.control(cards().get(index));
        Bounds cell = cell(index);
        card.setCell(cell.getWidth(), cell.getHeight(), layout.orElseThrow().chipColumns());
        card.relocate(cell.getMinX(), cell.getMinY());
        return card;
    }
}
