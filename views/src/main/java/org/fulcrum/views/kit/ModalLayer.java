package org.fulcrum.views.kit;

import atlantafx.base.controls.ModalPane;
import javafx.application.Platform;
import javafx.scene.Node;
import javafx.scene.layout.StackPane;
import org.jspecify.annotations.Nullable;

/** Layer on top of the screens that shows one pane. When the pane closes, the keyboard focus returns. */
public abstract class ModalLayer extends StackPane {
    private final ModalPane pane = new ModalPane();
    private @Nullable Node previousFocus;

    /** Creates an empty, hidden layer. */
    @SuppressWarnings("this-escape") // only JavaFX's own methods are called
    protected ModalLayer() {
        // An empty ModalPane stays visible, and would receive all mouse presses.
        visibleProperty().bind(pane.displayProperty());
        pane.setInTransitionFactory(null);
        pane.setOutTransitionFactory(null);
        pane.displayProperty().subscribe(displayed -> {
            if (!displayed && previousFocus != null) {
                previousFocus.requestFocus();
                previousFocus = null;
            }
        });
        getChildren().add(pane);
    }

    /** Shows a pane. {@code takeFocus} runs when the pane can receive the keyboard focus. */
    protected final void open(Node content, Runnable takeFocus) {
        if (!pane.isDisplay()) {
            previousFocus = getScene() == null ? null : getScene().getFocusOwner();
        }
        pane.show(content);
        applyCss();
        // The letter of the key that opened the pane is still on its way, and must not reach a text field.
        Platform.runLater(takeFocus);
    }

    /** Closes the pane. */
    protected final void close() {
        pane.hide(true);
    }
}
