package org.fulcrum.views.map;

import java.util.Optional;
import java.util.function.Function;
import javafx.geometry.Bounds;
import javafx.scene.layout.Pane;
import org.fulcrum.views.map.cards.NodeCard;
import org.fulcrum.views.map.cards.VerdictPanel;
import org.fulcrum.views.map.model.MapDrag;
import org.fulcrum.views.map.model.Preflight;
import org.fulcrum.views.map.model.PreflightText;

/** Shows the preflight result below the node under the mouse pointer, or above the node if there is no room below. */
final class HoverVerdict {
    private static final double GAP = 6;

    private final Pane overlay;
    private final VerdictPanel panel = new VerdictPanel();

    HoverVerdict(Pane overlay) {
        this.overlay = overlay;
        panel.setVisible(false);
        overlay.getChildren().add(panel);
    }

    /** Updates the panel. {@code sceneBounds} returns the place of a node in the scene. */
    void show(Optional<MapDrag> drag, long waitingJobs, Function<String, Optional<Bounds>> sceneBounds) {
        Optional<String> node = drag.flatMap(MapDrag::over);
        Optional<Bounds> target = node.flatMap(sceneBounds);
        Optional<Preflight> result = drag.flatMap(MapDrag::preflight);
        panel.setVisible(target.isPresent() && result.isPresent());
        if (node.isPresent() && target.isPresent() && result.isPresent()) {
            panel.show(result.get(), node.get(), PreflightText.effect(drag.orElseThrow(), node.get(), waitingJobs));
            place(overlay.sceneToLocal(target.get()));
        }
    }

    private void place(Bounds target) {
        panel.applyCss();
        double width = Math.max(NodeCard.MIN_WIDTH, target.getWidth());
        panel.setPrefWidth(width);
        double height = panel.prefHeight(width);
        double below = target.getMaxY() + GAP;
        double above = target.getMinY() - GAP - height;
        double top =
                below + height <= overlay.getHeight() ? below : above >= 0 ? above : overlay.getHeight() - height - GAP;
        panel.resizeRelocate(
                Math.max(0, Math.min(target.getMinX(), overlay.getWidth() - width - GAP)), top, width, height);
    }
}
