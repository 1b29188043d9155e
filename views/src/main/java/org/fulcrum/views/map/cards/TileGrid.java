package org.fulcrum.views.map.cards;

import java.util.List;
import java.util.Optional;
import javafx.geometry.Point2D;
import javafx.scene.AccessibleRole;
import javafx.scene.canvas.Canvas;
import javafx.scene.canvas.GraphicsContext;
import javafx.scene.input.KeyEvent;
import javafx.scene.input.MouseButton;
import javafx.scene.input.MouseEvent;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.Freshness;
import org.fulcrum.views.map.model.MapCard;
import org.fulcrum.views.map.model.MapDrag;
import org.fulcrum.views.map.model.MapModel;
import org.fulcrum.views.map.model.NodeText;
import org.fulcrum.views.map.model.Zoom;

/**
 * The nodes of one lane as tiles on a canvas. The canvas covers the visible rows and a margin, so most steps of
 * scrolling draw nothing. A click or the arrow keys select a tile.
 */
public final class TileGrid extends NodeGrid implements NodeControl {
    private static final double GAP = 4;
    private static final double MARGIN = 120;
    private static final double SMALL_WIDTH = 60;
    private static final double SMALL_HEIGHT = 34;
    private static final double LARGE_WIDTH = 124;
    private static final double LARGE_HEIGHT = 64;
    private static final double REFUSING_OPACITY = 0.3;
    private static final int MAX_NAME_CHARACTERS = 16;

    /** The actions of the map for tiles that the user chooses. */
    public interface Choice {
        /** Returns the name of the selected node; empty if there is none. */
        String selected();

        /** Selects a node and shows its card; an empty name clears the selection. */
        void select(String node);

        /** Zooms to the card of a node. */
        void zoomTo(String node);
    }

    private final MapModel model;
    private final Choice choice;
    private final Canvas canvas = new Canvas();
    private final TilePainter painter = new TilePainter(this, this::invalidate);
    private double gridWidth;
    private double drawnTop;
    private double drawnBottom;
    private boolean outdated = true;
    private long sinceSnapshotMillis;

    public TileGrid(MapModel model, Choice choice) {
        this.model = model;
        this.choice = choice;
        getStyleClass().add("tile-grid");
        setFocusTraversable(true);
        setAccessibleRole(AccessibleRole.NODE);
        canvas.setManaged(false);
        getChildren().add(canvas);
        addEventHandler(MouseEvent.MOUSE_PRESSED, this::pressed);
        addEventHandler(KeyEvent.KEY_PRESSED, this::handleKey);
    }

    @Override
    void show(List<MapCard> latest, double width, CardLayout layout) {
        boolean large = model.zoom() == Zoom.LARGE_TILES;
        int longest =
                latest.stream().mapToInt(card -> card.name().length()).max().orElse(0);
        double minWidth = Math.max(
                large ? LARGE_WIDTH : SMALL_WIDTH, TilePainter.widthFor(Math.min(MAX_NAME_CHARACTERS, longest)));
        arrange(latest, width, columnsFor(width, minWidth, GAP), GAP, card -> large ? LARGE_HEIGHT : SMALL_HEIGHT);
        gridWidth = width;
        int selected = indexOf(choice.selected());
        setAccessibleText(
                selected < 0
                        ? Formats.quantity(latest.size(), "node")
                        : NodeText.accessible(latest.get(selected).node()));
        invalidate();
    }

    @Override
    public void showRange(double top, double bottom) {
        if (top < drawnTop || bottom > drawnBottom) {
            drawnTop = Math.floor(top - MARGIN);
            drawnBottom = drawnTop + Math.ceil(bottom - top) + 2 * MARGIN;
            redraw();
        }
    }

    /** Lets tiles turn silent although no snapshot arrives. */
    void updateAge(long since) {
        sinceSnapshotMillis = since;
        if (since >= Freshness.STALE_MILLIS) {
            invalidate();
        }
    }

    /** Draws the tiles again in the next pulse, once for all changes until then. */
    private void invalidate() {
        outdated = true;
        setNeedsLayout(true);
    }

    @Override
    protected void layoutChildren() {
        if (outdated) {
            redraw();
        }
    }

    private void redraw() {
        if (gridWidth <= 0) {
            return; // the map has no size before its first layout
        }
        outdated = false;
        double total = Math.max(0, getPrefHeight());
        double height = Math.min(drawnBottom - drawnTop, total);
        double top = Math.clamp(drawnTop, 0, total - height);
        canvas.setWidth(gridWidth);
        canvas.setHeight(height);
        canvas.setTranslateY(top);
        GraphicsContext graphics = canvas.getGraphicsContext2D();
        graphics.setTransform(1, 0, 0, 1, 0, 0);
        graphics.clearRect(0, 0, gridWidth, height);
        graphics.translate(0, -top);
        boolean large = model.zoom() == Zoom.LARGE_TILES;
        String target = model.drag().flatMap(MapDrag::over).orElse("");
        cellsBetween(drawnTop, drawnBottom).forEach(index -> {
            MapCard card = cards().get(index);
            graphics.setGlobalAlpha(model.refusesDrag(card.node()) ? REFUSING_OPACITY : 1);
            painter.draw(graphics, cell(index), card, large, sinceSnapshotMillis);
            graphics.setGlobalAlpha(1);
            if (card.name().equals(target)) {
                painter.mark(graphics, cell(index), model.drag().flatMap(MapDrag::preflight));
            } else if (card.name().equals(choice.selected()) || model.nodes().contains(card.name())) {
                painter.mark(graphics, cell(index), Optional.empty());
            }
        });
    }

    private void pressed(MouseEvent event) {
        requestFocus();
        Optional<String> node = nodeAt(new Point2D(event.getX(), event.getY()));
        if (node.isPresent() && event.getButton() == MouseButton.PRIMARY && event.getClickCount() == 2) {
            choice.zoomTo(node.get());
        } else {
            choice.select(node.orElse(""));
        }
    }

    private void handleKey(KeyEvent event) {
        switch (event.getCode()) {
            case LEFT -> step(-1);
            case RIGHT -> step(1);
            case UP -> step(-columns());
            case DOWN -> step(columns());
            case ENTER -> choice.zoomTo(name());
            default -> {
                return;
            }
        }
        event.consume();
    }

    private void step(int cells) {
        int from = indexOf(choice.selected());
        if (!cards().isEmpty()) {
            choice.select(cards().get(from < 0 ? 0 : Math.clamp((long) from + cells, 0, cards().size() - 1))
                    .name());
        }
    }

    @Override
    public String name() {
        return indexOf(choice.selected()) < 0 ? "" : choice.selected();
    }
}
