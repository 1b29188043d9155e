package org.fulcrum.views.map.cards;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import javafx.geometry.BoundingBox;
import javafx.geometry.Bounds;
import javafx.geometry.Point2D;
import javafx.scene.layout.Pane;
import org.fulcrum.views.map.model.MapCard;

/**
 * The nodes of one lane in rows of equal cells. The grid has the height of all rows, but draws only the visible rows.
 * All coordinates are those of the grid.
 */
public abstract class NodeGrid extends Pane {
    private List<MapCard> cards = List.of();
    private int columns = 1;
    private double cellWidth;
    private double gap;

    /** The top of each row. The last value is the end of the last row's gap. */
    private double[] rowTops = {0};

    /**
     * Arranges the cells.
     *
     * @param width width of the grid
     * @param layout the sizes of cards
     */
    abstract void show(List<MapCard> latest, double width, CardLayout layout);

    /** Draws the cells between two heights. */
    public abstract void showRange(double top, double bottom);

    final void arrange(
            List<MapCard> latest, double width, int columnCount, double cellGap, ToDoubleFunction<MapCard> height) {
        cards = latest;
        columns = columnCount;
        gap = cellGap;
        cellWidth = Math.max(0, (width + gap) / columns - gap);
        rowTops = new double[Math.ceilDiv(cards.size(), columns) + 1];
        for (int row = 1; row < rowTops.length; row++) {
            double highest = 0;
            for (int i = (row - 1) * columns; i < Math.min(cards.size(), row * columns); i++) {
                highest = Math.max(highest, height.applyAsDouble(cards.get(i)));
            }
            rowTops[row] = rowTops[row - 1] + highest + gap;
        }
        double total = Math.max(0, rowTops[rowTops.length - 1] - gap);
        setMinSize(0, total);
        setPrefSize(0, total);
    }

    /** Returns how many cells of a min width fit side by side; at least one. */
    static int columnsFor(double width, double minCellWidth, double gap) {
        return Math.max(1, (int) ((width + gap) / (minCellWidth + gap)));
    }

    final List<MapCard> cards() {
        return cards;
    }

    final int columns() {
        return columns;
    }

    /** Returns the place of the cell with an index. */
    final Bounds cell(int index) {
        int row = index / columns;
        double left = Math.floor((index % columns) * (cellWidth + gap));
        return new BoundingBox(left, rowTops[row], Math.floor(cellWidth), rowTops[row + 1] - rowTops[row] - gap);
    }

    /** Returns the indexes of the cells in the rows between two heights. */
    final IntStream cellsBetween(double top, double bottom) {
        return bottom < 0
                ? IntStream.empty()
                : IntStream.range(rowAt(top) * columns, Math.min(cards.size(), (rowAt(bottom) + 1) * columns));
    }

    private int rowAt(double y) {
        int found = Arrays.binarySearch(rowTops, y);
        return Math.max(0, found >= 0 ? found : -found - 2);
    }

    /** Returns the name of the node at a point. */
    public final Optional<String> nodeAt(Point2D point) {
        return cellsBetween(point.getY(), point.getY())
                .filter(index -> cell(index).contains(point))
                .mapToObj(index -> cards.get(index).name())
                .findFirst();
    }

    /** Returns the index of a node's cell; -1 if the node is not in this grid. */
    final int indexOf(String node) {
        return IntStream.range(0, cards.size())
                .filter(i -> cards.get(i).name().equals(node))
                .findFirst()
                .orElse(-1);
    }

    /** Returns the place of a node in the scene. */
    public final Optional<Bounds> sceneBounds(String node) {
        int index = indexOf(node);
        return index < 0 ? Optional.empty() : Optional.of(localToScene(cell(index)));
    }
}
