package org.fulcrum.views.map;

import java.util.Optional;
import java.util.function.Function;
import javafx.event.EventHandler;
import javafx.geometry.Point2D;
import javafx.scene.Scene;
import javafx.scene.control.Label;
import javafx.scene.input.KeyCode;
import javafx.scene.input.KeyEvent;
import javafx.scene.input.MouseButton;
import javafx.scene.input.MouseEvent;
import javafx.scene.layout.Pane;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.map.cards.Chip;
import org.fulcrum.views.map.cards.JobChip;
import org.fulcrum.views.map.cards.ProcessChip;
import org.fulcrum.views.map.cards.Viewport;
import org.fulcrum.views.map.model.MapController;
import org.fulcrum.views.map.model.MapDrag;
import org.fulcrum.views.map.model.MapModel;
import org.jspecify.annotations.Nullable;

/**
 * Lets the user drag programs onto a card or a tile. A label, called the ghost, follows the mouse pointer in an
 * overlay.
 *
 * <p>The scene handles the mouse events, not the pressed control. That control can leave the scene during the drag, for
 * example a row of another screen. Tiles are no controls, so the map finds the target by its position.
 */
final class DragGesture {
    private static final double OFFSET = 12;

    private final MapController controller;
    private final MapModel model;
    private final Pane overlay;
    private final Viewport viewport;
    private final Function<Point2D, Optional<String>> nodeAt;
    private final Label ghost = Controls.label("drag-ghost");
    private final EventHandler<MouseEvent> dragHandler = this::dragged;
    private final EventHandler<MouseEvent> releaseHandler = this::released;
    private final EventHandler<KeyEvent> keyHandler = this::escape;
    private @Nullable Point2D pointer;

    /** Creates the gesture. {@code nodeAt} returns the node at a point of the scene. */
    DragGesture(
            MapController controller,
            MapModel model,
            Pane overlay,
            Viewport viewport,
            Function<Point2D, Optional<String>> nodeAt) {
        this.controller = controller;
        this.model = model;
        this.overlay = overlay;
        this.viewport = viewport;
        this.nodeAt = nodeAt;
        ghost.setId("drag-ghost");
        ghost.setVisible(false);
        overlay.getChildren().add(ghost);
    }

    /** Adds the event handlers to the scene that now contains the map. */
    void addHandlers(Scene scene) {
        scene.addEventFilter(MouseEvent.MOUSE_DRAGGED, dragHandler);
        scene.addEventFilter(MouseEvent.MOUSE_RELEASED, releaseHandler);
        scene.addEventFilter(KeyEvent.KEY_PRESSED, keyHandler);
    }

    /** Removes the event handlers from the scene that the map has left, and ends any drag. */
    void removeHandlers(Scene scene) {
        scene.removeEventFilter(MouseEvent.MOUSE_DRAGGED, dragHandler);
        scene.removeEventFilter(MouseEvent.MOUSE_RELEASED, releaseHandler);
        scene.removeEventFilter(KeyEvent.KEY_PRESSED, keyHandler);
        controller.cancelDrag();
    }

    /** Makes a chip draggable, together with the selection that it belongs to. */
    void makeDraggable(Chip chip) {
        chip.setOnDragDetected(event -> {
            if (event.getButton() == MouseButton.PRIMARY && !model.showsPast() && start(chip)) {
                dragged(event);
            }
            event.consume();
        });
    }

    private boolean start(Chip chip) {
        return switch (chip) {
            case ProcessChip process -> controller.startDrag(model.groupOf(process.key()));
            case JobChip job -> controller.startJobDrag(model.jobMarks().groupOf(job.jobId()));
        };
    }

    /** Shows the ghost while the model contains a drag. */
    void render() {
        model.drag().ifPresent(drag -> ghost.setText(drag.name()));
        if (model.drag().isEmpty()) {
            pointer = null;
            viewport.dragEnded();
        }
        ghost.setVisible(pointer != null);
    }

    /** Finds the node under the pointer again. Called after the pointer has moved or the map has scrolled. */
    void updateTarget() {
        Point2D at = pointer;
        MapDrag drag = model.drag().orElse(null);
        if (at != null && drag != null) {
            Optional<String> node = nodeAt.apply(at);
            if (!node.equals(drag.over())) {
                node.ifPresentOrElse(controller::hover, controller::endHover);
            }
        }
    }

    private void dragged(MouseEvent event) {
        if (model.drag().isPresent()) {
            pointer = new Point2D(event.getSceneX(), event.getSceneY());
            Point2D at = overlay.sceneToLocal(pointer);
            double overhang = pointer.getX()
                    + OFFSET
                    + ghost.getWidth()
                    - overlay.getScene().getWidth();
            ghost.relocate(
                    at.getX() + OFFSET - Math.max(0, overhang),
                    Math.min(at.getY() + OFFSET, overlay.getHeight() - ghost.getHeight()));
            ghost.setVisible(true);
            viewport.dragMoved(event.getSceneX(), event.getSceneY());
            updateTarget();
        }
    }

    private void released(MouseEvent event) {
        if (event.getButton() == MouseButton.PRIMARY) {
            controller.drop();
        }
    }

    private void escape(KeyEvent event) {
        if (event.getCode() == KeyCode.ESCAPE && model.drag().isPresent()) {
            controller.cancelDrag();
            event.consume();
        }
    }
}
