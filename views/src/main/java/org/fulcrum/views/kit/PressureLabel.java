package org.fulcrum.views.kit;

import javafx.css.PseudoClass;
import javafx.geometry.Pos;
import javafx.scene.control.Label;
import javafx.scene.layout.HBox;
import org.fulcrum.views.kit.data.Formats;

/**
 * Label for the pressure on one resource of a node. Shows the name of the resource and the kernel's PSI (pressure stall
 * information) value "some", a 10 s average. An exclamation mark is added from 20 %.
 */
public final class PressureLabel extends HBox {
    /** Pressure from which the value is marked, in percent. */
    public static final double HIGH_PERCENT = 20;

    private static final PseudoClass HIGH = PseudoClass.getPseudoClass("high");

    private static final double WIDTH = 50;

    private final String resource;
    private final Label figure = Controls.label("figure");

    /** Creates a label for a resource: {@code cpu}, {@code mem} or {@code io}. */
    public PressureLabel(String resource) {
        super(4);
        this.resource = resource;
        getStyleClass().add("pressure-label");
        setAlignment(Pos.BASELINE_LEFT);
        setMinWidth(WIDTH);
        Label name = Controls.label("caption", resource);
        getChildren().addAll(name, figure);
    }

    /** Shows a pressure in percent. A negative value means that the kernel has no PSI. */
    public void show(double percent) {
        show(percent, true);
    }

    /** Shows a pressure in percent, and marks a high value only if it {@code matters} now. */
    public void show(double percent, boolean matters) {
        boolean high = matters && percent >= HIGH_PERCENT;
        figure.setText(Formats.percent(percent) + (high ? " !" : ""));
        pseudoClassStateChanged(HIGH, high);
        setAccessibleText(resource + " pressure " + Formats.percent(percent));
    }
}
