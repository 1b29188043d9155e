package org.fulcrum.views.kit;

import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javafx.scene.Node;
import javafx.scene.Parent;
import javafx.scene.control.Labeled;
import javafx.scene.control.Tooltip;
import javafx.scene.input.MouseEvent;
import org.jspecify.annotations.Nullable;

/** Shows the whole text of any label or table cell that is cut off, when the pointer rests on it. */
public final class FullTexts {
    /** A control whose skin shortens its text has this key in its properties, with a {@link BooleanSupplier}. */
    public static final Object IS_CUT_OFF = new Object();

    private final Tooltip tooltip = Controls.tooltip("");
    private @Nullable Labeled owner;
    private @Nullable Tooltip replaced;

    private FullTexts() {
        tooltip.setShowDuration(javafx.util.Duration.INDEFINITE);
        tooltip.setOnShowing(_ -> tooltip.setText(wholeText()));
    }

    /** Watches all controls below a node. One tooltip moves from control to control. */
    public static void showOnHover(Node root) {
        FullTexts texts = new FullTexts();
        root.addEventFilter(MouseEvent.MOUSE_MOVED, event -> texts.pointAt(event.getTarget()));
    }

    /** Returns the visible controls below a node that show only a part of their text. */
    public static Stream<Labeled> cutOffBelow(Node node) {
        if (!node.isVisible() || !(node instanceof Parent parent)) {
            return Stream.empty();
        }
        return Stream.concat(
                node instanceof Labeled control && isCutOff(control) ? Stream.of(control) : Stream.empty(),
                parent.getChildrenUnmodifiable().stream().flatMap(FullTexts::cutOffBelow));
    }

    /** The skin of an emptied table cell reports its former text as cut off, until the next layout. */
    private static boolean isCutOff(Labeled control) {
        if (control.getText() == null) {
            return false;
        }
        return control.getProperties().get(IS_CUT_OFF) instanceof BooleanSupplier ofSkin
                ? ofSkin.getAsBoolean()
                : control.isTextTruncated();
    }

    private void pointAt(Object target) {
        Labeled control = labeledAt(target);
        if (owner != null && (!owner.equals(control) || !isCutOff(owner))) {
            owner.setTooltip(replaced);
            owner = null;
        }
        if (control != null && owner == null && isCutOff(control)) {
            owner = control;
            replaced = control.getTooltip();
            if (replaced == null || !replaced.getText().contains(control.getText())) {
                tooltip.setText(wholeText());
                control.setTooltip(tooltip);
            }
        }
    }

    private String wholeText() {
        return (owner == null ? "" : owner.getText()) + (replaced == null ? "" : "\n" + replaced.getText());
    }

    private static @Nullable Labeled labeledAt(@Nullable Object target) {
        return target instanceof Labeled control
                ? control
                : target instanceof Node node ? labeledAt(node.getParent()) : null;
    }
}
