package org.fulcrum.views.kit;

import javafx.css.PseudoClass;
import javafx.scene.control.Label;
import javafx.scene.control.Tooltip;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.views.kit.data.Formats;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/**
 * Badge with an icon and text for a node that is cordoned, draining or drained. The badge is hidden while the node
 * takes processes.
 */
public final class AvailabilityBadge extends Label {
    private static final PseudoClass DRAINED = PseudoClass.getPseudoClass("drained");

    private final FontIcon icon = new FontIcon(Feather.LOCK);
    private final Tooltip tooltip = Controls.tooltip("");

    /** Creates a hidden badge. */
    public AvailabilityBadge() {
        getStyleClass().add("standing-badge");
        setGraphic(icon);
        setTooltip(tooltip);
        setMinWidth(USE_PREF_SIZE);
        managedProperty().bind(visibleProperty());
        show(NodeAvailability.OPEN, false);
    }

    /** Shows the availability of a node. A drained node is green only if its machine can be switched off. */
    public void show(NodeAvailability availability, boolean canSwitchOff) {
        setVisible(!availability.isOpen());
        setText(Formats.availability(availability));
        icon.setIconCode(
                switch (availability.state()) {
                    case OPEN, CORDONED -> Feather.LOCK;
                    case DRAINING -> Feather.LOG_OUT;
                    case DRAINED -> canSwitchOff ? Feather.CHECK_CIRCLE : Feather.ALERT_TRIANGLE;
                });
        tooltip.setText(PlainText.of(availability.describe()));
        setAccessibleText(PlainText.of(availability.describe()));
        pseudoClassStateChanged(DRAINED, canSwitchOff && availability.state() == NodeAvailability.State.DRAINED);
    }
}
