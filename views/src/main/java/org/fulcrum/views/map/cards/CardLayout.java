package org.fulcrum.views.map.cards;

import java.util.List;

/**
 * The sizes of the cards. They follow from the room and the number of nodes. So programs that come and go change
 * nothing. Does not use JavaFX.
 *
 * @param columns number of cards side by side
 * @param chipColumns number of chips side by side on a card
 * @param chipRows min number of rows of chips on a card
 * @param hasShortHeaders whether the lanes leave out their figures, because the map then needs no scrolling
 */
public record CardLayout(int columns, int chipColumns, int chipRows, boolean hasShortHeaders) {
    /** Max number of rows of chips on a card. */
    public static final int MAX_CHIP_ROWS = 8;

    /** Distance between cards and between lanes, in pixels. */
    public static final double GAP = 10;

    /** Padding and border of a lane with a header, left and right together, in pixels. */
    static final double LANE_FRAME_WIDTH = 14;

    private static final double SHORT_LANE_HEIGHT = 44;
    private static final double FIGURES_HEIGHT = 23;
    private static final double TWO_CHIPS_WIDTH = 570;
    private static final int MIN_CHIP_ROWS = 2;

    /** Cards of a fixed size have this number of rows if the map must scroll anyway. */
    private static final int SCROLLED_CHIP_ROWS = 4;

    /**
     * Returns the layout that fills a room.
     *
     * @param lanes the number of nodes in each lane
     * @param frame height of a card without its chips
     * @param isFixed whether no card may grow
     */
    public static CardLayout of(List<Integer> lanes, double width, double height, double frame, boolean isFixed) {
        boolean hasHeaders = lanes.size() > 1;
        double inner = width - (hasHeaders ? LANE_FRAME_WIDTH : 0);
        int largest =
                Math.max(2, lanes.stream().mapToInt(Integer::intValue).max().orElse(0));
        // Four nodes become two rows of two, and not one row of three with a rest.
        int columns = Math.ceilDiv(largest, Math.ceilDiv(largest, NodeGrid.columnsFor(inner, NodeCard.MIN_WIDTH, GAP)));
        int chipColumns = (inner + GAP) / columns - GAP >= TWO_CHIPS_WIDTH ? 2 : 1;
        int rows = Math.max(
                1,
                lanes.stream().mapToInt(nodes -> Math.ceilDiv(nodes, columns)).sum());
        double room = height - (rows - 1) * GAP - (hasHeaders ? lanes.size() * SHORT_LANE_HEIGHT : 0);
        int withFigures = chipRows((room - (hasHeaders ? lanes.size() * FIGURES_HEIGHT : 0)) / rows - frame);
        int withoutFigures = chipRows(room / rows - frame);
        if (withFigures >= MIN_CHIP_ROWS) {
            return new CardLayout(columns, chipColumns, withFigures, false);
        }
        return withoutFigures >= MIN_CHIP_ROWS
                ? new CardLayout(columns, chipColumns, withoutFigures, true)
                : new CardLayout(columns, chipColumns, isFixed ? SCROLLED_CHIP_ROWS : MIN_CHIP_ROWS, false);
    }

    private static int chipRows(double height) {
        return Math.min(MAX_CHIP_ROWS, (int) (height / ChipArea.ROW_HEIGHT));
    }
}
