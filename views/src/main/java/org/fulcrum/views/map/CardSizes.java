package org.fulcrum.views.map;

import java.util.List;
import org.fulcrum.views.map.cards.CardLayout;
import org.fulcrum.views.map.cards.NodeCard;
import org.fulcrum.views.map.model.MapModel;

/** Decides when the cards get another layout. */
final class CardSizes {
    private static final double SCROLL_BAR_WIDTH = 16;

    private final MapModel model;

    private double minRoom = Double.MAX_VALUE;

    private List<Object> cause = List.of();
    private CardLayout layout = CardLayout.of(List.of(), 0, 0, 0, false);

    CardSizes(MapModel model) {
        this.model = model;
    }

    /** Sets the width of the map that the columns must fit. */
    void setMinRoom(double width) {
        minRoom = width;
    }

    CardLayout layout() {
        return layout;
    }

    /** Under the pointer, only another width or other nodes change the layout. */
    CardLayout update(double width, double height) {
        List<Integer> lanes =
                model.lanes().stream().map(lane -> lane.cards().size()).toList();
        List<Object> latestCause = List.of(lanes, width);
        if (!model.isHeld() || !latestCause.equals(cause)) {
            cause = latestCause;
            layout = CardLayout.of(
                    lanes,
                    Math.min(width, minRoom - SCROLL_BAR_WIDTH) - 2 * CardLayout.GAP,
                    height - 2 * CardLayout.GAP,
                    NodeCard.frameHeight(
                            model.cards().stream().anyMatch(card -> card.slurm().isPresent())),
                    model.hasFixedCards());
        }
        return layout;
    }
}
