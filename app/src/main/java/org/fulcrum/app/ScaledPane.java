package org.fulcrum.app;

import javafx.scene.layout.Pane;
import javafx.scene.layout.Region;
import javafx.scene.transform.Scale;

/** Shows its content at a scale, so that text and everything around it grow together. */
final class ScaledPane extends Pane {
    private final Scale scale = new Scale(1, 1);

    void setContent(Region content) {
        // The size of the window decides, whatever the content prefers.
        content.setManaged(false);
        content.getTransforms().setAll(scale);
        getChildren().setAll(content);
        requestLayout();
    }

    void setFactor(double factor) {
        scale.setX(factor);
        scale.setY(factor);
        requestLayout();
    }

    @Override
    protected void layoutChildren() {
        getChildren()
                .forEach(content -> content.resizeRelocate(
                        0, 0, Math.ceil(getWidth() / scale.getX()), Math.ceil(getHeight() / scale.getY())));
    }
}
