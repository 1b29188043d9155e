package org.fulcrum.views.plan;

import atlantafx.base.controls.ModalPane;
import java.util.Optional;
import javafx.application.Platform;
import javafx.scene.Node;
import javafx.scene.layout.StackPane;
import org.jspecify.annotations.Nullable;

/**
 * Layer on top of the console's screens. Shows a plan pane while the model has a node or site to show. When the pane
 * closes, the keyboard focus returns to its previous place.
 */
public final class PlanLayer extends StackPane {
    /** Min distance between the pane and the upper and lower edge, in pixels. */
    private static final double MARGIN = 8;

    private final PlanModel model;
    private final PlanController controller;
    private final PlanView view;
    private final ModalPane pane = new ModalPane();
    private @Nullable String shownSubject;
    private @Nullable Node previousFocus;

    /** Creates an empty layer. */
    public PlanLayer(PlanModel model, PlanController controller, PlanView view) {
        this.model = model;
        this.controller = controller;
        this.view = view;
        // Hide this layer while no pane is shown. An empty ModalPane stays visible and only moves behind its siblings.
        // This ModalPane has no siblings, so it would receive all mouse presses.
        visibleProperty().bind(pane.displayProperty());
        pane.setInTransitionFactory(null);
        pane.setOutTransitionFactory(null);
        pane.displayProperty().subscribe(this::displayChanged);
        heightProperty().subscribe(height -> view.limitHeight(height.doubleValue() - 2 * MARGIN));
        getChildren().add(pane);
        model.onChange(this::render);
    }

    /** Updates the pane. Shows or hides the pane if its subject has changed. */
    private void render() {
        view.render();
        Optional<String> wanted = model.subject();
        if (wanted.isPresent() && !wanted.get().equals(shownSubject)) {
            previousFocus = getScene() == null ? null : getScene().getFocusOwner();
            shownSubject = wanted.get();
            pane.show(view);
            Platform.runLater(view::setInitialFocus);
        } else if (wanted.isEmpty() && shownSubject != null) {
            pane.hide(true);
        }
    }

    /**
     * Restores the keyboard focus after the pane was hidden. If the user hid the pane with Escape or a click outside,
     * also closes the pane in the model.
     */
    private void displayChanged(boolean isDisplayed) {
        if (isDisplayed || shownSubject == null) {
            return;
        }
        shownSubject = null;
        if (model.subject().isPresent()) {
            controller.close();
        }
        Node owner = previousFocus;
        if (owner != null) {
            owner.requestFocus();
        }
    }
}
