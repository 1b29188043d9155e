package org.fulcrum.views.kit;

import atlantafx.base.controls.ModalPane;
import javafx.application.Platform;
import javafx.beans.value.ChangeListener;
import javafx.geometry.Pos;
import javafx.scene.Node;
import javafx.scene.layout.StackPane;
import org.jspecify.annotations.Nullable;

/**
 * Layer on top of the screens that shows one pane. The keyboard focus stays in the pane, and returns when the pane
 * closes.
 */
public abstract class ModalLayer extends StackPane {
    private final ModalPane pane = new ModalPane();
    private final ChangeListener<@Nullable Node> focusKeeper = (_, _, owner) -> keepFocus(owner);
    private @Nullable Node previousFocus;
    private Runnable takeFocus = () -> {};

    /** Creates an empty, hidden layer. */
    @SuppressWarnings("this-escape") // only JavaFX's own methods are called
    protected ModalLayer() {
        // An empty ModalPane stays visible, and would receive all mouse presses.
        visibleProperty().bind(pane.displayProperty());
        pane.setInTransitionFactory(null);
        pane.setOutTransitionFactory(null);
        pane.displayProperty().subscribe((_, displayed) -> {
            if (!displayed) {
                hidden();
            }
        });
        getChildren().add(pane);
    }

    /** Shows a pane. {@code focus} runs when the pane can receive the keyboard focus, and whenever it has lost it. */
    protected final void open(Node content, Runnable focus) {
        if (!pane.isDisplay() && getScene() != null) {
            previousFocus = getScene().getFocusOwner();
            getScene().focusOwnerProperty().addListener(focusKeeper);
        }
        takeFocus = focus;
        pane.show(content);
        applyCss();
        // The letter of the key that opened the pane is still on its way, and must not reach a text field.
        Platform.runLater(focus);
    }

    /** JavaFX passes the focus of a button that vanishes to any control. Escape would then no longer reach the pane. */
    private void keepFocus(@Nullable Node owner) {
        if (!isInLayer(owner)) {
            Platform.runLater(() -> {
                if (pane.isDisplay()
                        && getScene() != null
                        && !isInLayer(getScene().getFocusOwner())) {
                    takeFocus.run();
                }
            });
        }
    }

    private static boolean isInLayer(@Nullable Node node) {
        return node != null && (node instanceof ModalLayer || isInLayer(node.getParent()));
    }

    private void hidden() {
        if (getScene() != null) {
            getScene().focusOwnerProperty().removeListener(focusKeeper);
        }
        closed();
        if (previousFocus != null) {
            previousFocus.requestFocus();
            previousFocus = null;
        }
    }

    /** Follows each closing of the pane, also by Escape or by a click beside it. */
    protected void closed() {}

    /** Keeps the upper edge of the pane in its place when the height changes. */
    protected final void alignAtTop() {
        pane.setAlignment(Pos.TOP_CENTER);
    }

    /** Closes the pane. */
    protected final void close() {
        pane.hide(true);
    }
}
