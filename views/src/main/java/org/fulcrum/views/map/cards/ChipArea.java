package org.fulcrum.views.map.cards;

import java.util.List;
import java.util.Optional;
import javafx.scene.layout.Pane;
import javafx.scene.layout.Region;
import org.fulcrum.views.kit.table.ListSync;

/** The places for chips on a card, column by column. The columns in use share the width. */
final class ChipArea extends Pane {
    private static final double GAP = 2;

    /** Height of a row with its gap, in pixels. */
    static final double ROW_HEIGHT = Chip.HEIGHT + GAP;

    private static final double COLUMN_GAP = 8;

    private List<Optional<Region>> places = List.of();
    private int rows = 1;
    private int columns = 1;

    ChipArea() {
        getStyleClass().add("node-chips");
        setMinWidth(0);
    }

    /** Returns the number of places. */
    int capacity() {
        return rows * columns;
    }

    void setPlaces(int rowCount, int columnCount) {
        rows = rowCount;
        columns = columnCount;
        setMinHeight(rows * ROW_HEIGHT);
        setPrefSize(0, rows * ROW_HEIGHT);
        requestLayout();
    }

    /** Shows a control or a gap for each place. Returns the number of controls that have found a place. */
    int show(List<Optional<Region>> wanted) {
        List<Optional<Region>> fitting = wanted.stream().limit(capacity()).toList();
        if (!fitting.equals(places)) {
            places = fitting;
            ListSync.sync(
                    getChildren(), places.stream().flatMap(Optional::stream).toList());
            requestLayout();
        }
        return getChildren().size();
    }

    @Override
    protected void layoutChildren() {
        int usedColumns = Math.max(1, Math.ceilDiv(places.size(), rows));
        double width = Math.floor((getWidth() + COLUMN_GAP) / usedColumns - COLUMN_GAP);
        for (int i = 0; i < places.size(); i++) {
            int column = i / rows;
            double top = i % rows * ROW_HEIGHT;
            places.get(i)
                    .ifPresent(chip -> chip.resizeRelocate(column * (width + COLUMN_GAP), top, width, Chip.HEIGHT));
        }
    }
}
