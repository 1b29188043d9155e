package org.fulcrum.views.kit;

import javafx.css.PseudoClass;
import javafx.scene.control.Label;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.Freshness;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** Label that shows the age of information. Old information is marked "stale" or "silent", see {@link Freshness}. */
public final class AgeLabel extends Label {
    private static final PseudoClass STALE = PseudoClass.getPseudoClass("stale");
    private static final PseudoClass SILENT = PseudoClass.getPseudoClass("silent");

    private final FontIcon icon = new FontIcon(Feather.CLOCK);

    /** Creates a label without an age. */
    public AgeLabel() {
        getStyleClass().add("age-label");
        setGraphic(icon);
    }

    /** Shows an age in milliseconds. */
    public void show(long ageMillis) {
        Freshness freshness = Freshness.of(ageMillis);
        setText(prefix(freshness) + Formats.age(ageMillis));
        icon.setIconCode(freshness == Freshness.SILENT ? Feather.WIFI_OFF : Feather.CLOCK);
        pseudoClassStateChanged(STALE, freshness == Freshness.STALE);
        pseudoClassStateChanged(SILENT, freshness == Freshness.SILENT);
        setAccessibleText("information is " + Formats.age(ageMillis) + " old");
    }

    private static String prefix(Freshness freshness) {
        return switch (freshness) {
            case FRESH -> "";
            case STALE -> "stale ";
            case SILENT -> "silent ";
        };
    }
}
