package org.fulcrum.views.map.cards;

import javafx.animation.AnimationTimer;
import javafx.geometry.Bounds;
import javafx.geometry.Point2D;
import javafx.scene.control.ScrollPane;
import javafx.scene.layout.Region;

/**
 * Scrolls a map that is higher than its window. Makes the control with the keyboard focus visible. Also scrolls while
 * the user drags a process near the upper or lower edge.
 */
public final class Viewport {
    private static final double EDGE_HEIGHT = 48;
    private static final double MAX_PIXELS_PER_FRAME = 9;
    private static final double MARGIN = 12;

    private final ScrollPane pane;
    private final Region content;
    private double speed;
    private final AnimationTimer scrollTimer = new AnimationTimer() {
        @Override
        public void handle(long nanos) {
            scrollBy(speed);
        }
    };

    public Viewport(ScrollPane pane, Region content) {
        this.pane = pane;
        this.content = content;
    }

    /** Starts or stops scrolling. Called during a drag with the position of the mouse pointer in the scene. */
    public void dragMoved(double sceneX, double sceneY) {
        Point2D at = pane.sceneToLocal(sceneX, sceneY);
        double before = speed;
        speed = at.getX() > pane.getWidth() ? 0 : speedAt(at.getY(), pane.getHeight());
        if (speed != 0 && before == 0) {
            scrollTimer.start();
        } else if (speed == 0) {
            scrollTimer.stop();
        }
    }

    /** Stops scrolling at the end of a drag. */
    public void dragEnded() {
        speed = 0;
        scrollTimer.stop();
    }

    /**
     * Returns the scroll speed in pixels per frame for a mouse pointer at {@code y}; negative to scroll up. The speed
     * is highest at the edge.
     */
    static double speedAt(double y, double height) {
        if (y < EDGE_HEIGHT) {
            return -MAX_PIXELS_PER_FRAME * Math.min(1, (EDGE_HEIGHT - y) / EDGE_HEIGHT);
        }
        double below = y - (height - EDGE_HEIGHT);
        return below > 0 ? MAX_PIXELS_PER_FRAME * Math.min(1, below / EDGE_HEIGHT) : 0;
    }

    /** Returns the visible part of the map, in the coordinates of the scene. */
    public Bounds visible() {
        return pane.localToScene(pane.getLayoutBounds());
    }

    /** Scrolls just far enough to make a part of the scene visible. */
    public void reveal(Bounds inScene) {
        Bounds at = content.sceneToLocal(inScene);
        double top = hiddenHeight() * pane.getVvalue();
        double bottom = top + pane.getViewportBounds().getHeight();
        if (at.getMinY() - MARGIN < top) {
            scrollBy(at.getMinY() - MARGIN - top);
        } else if (at.getMaxY() + MARGIN > bottom) {
            scrollBy(at.getMaxY() + MARGIN - bottom);
        }
    }

    private void scrollBy(double pixels) {
        double hidden = hiddenHeight();
        if (hidden > 0) {
            pane.setVvalue(Math.clamp(pane.getVvalue() + pixels / hidden, 0, 1));
        }
    }

    private double hiddenHeight() {
        return Math.max(0, content.getHeight() - pane.getViewportBounds().getHeight());
    }
}
