package org.fulcrum.views.kit;

import javafx.css.PseudoClass;
import javafx.scene.control.Label;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** Shows whether the machine of a node can be switched off. The label is green only if the answer is yes. */
public final class SwitchOffLabel extends Label {
    private static final PseudoClass NEEDED = PseudoClass.getPseudoClass("needed");

    /** Creates an empty label. */
    public SwitchOffLabel(String id) {
        setId(id);
        getStyleClass().add("switch-off");
        setGraphic(new FontIcon(Feather.POWER));
        setWrapText(true);
        setMinHeight(USE_PREF_SIZE);
        managedProperty().bind(visibleProperty());
    }

    /** Shows a text of {@code SwitchOff}. Hides the label if the text is empty. */
    public void show(String text, boolean safe) {
        setText(text);
        setVisible(!text.isEmpty());
        pseudoClassStateChanged(NEEDED, !safe);
    }
}
