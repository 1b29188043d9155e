package org.fulcrum.views.kit;

import javafx.css.PseudoClass;
import javafx.scene.control.Label;
import org.fulcrum.runtime.api.SiteSnapshot;
import org.fulcrum.views.kit.data.Formats;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/**
 * Badge with an icon and a word that shows whether another site is attached. The badge is hidden for the local site.
 */
public final class SiteBadge extends Label {
    private static final PseudoClass DETACHING = PseudoClass.getPseudoClass("detaching");
    private static final PseudoClass DETACHED = PseudoClass.getPseudoClass("detached");

    private final FontIcon icon = new FontIcon(Feather.LINK);

    /** Creates a hidden badge. */
    public SiteBadge() {
        getStyleClass().add("site-badge");
        setGraphic(icon);
        setMinWidth(USE_PREF_SIZE);
        managedProperty().bind(visibleProperty());
        setVisible(false);
    }

    /** Shows whether a site is attached to the local site. Hides the badge for the local site itself. */
    public void show(SiteSnapshot site) {
        show(site.attached(), site.guestsHere() + site.localProcessesThere());
        setVisible(!site.local());
    }

    /**
     * Shows whether another site is attached.
     *
     * @param remaining number of processes of either site that still run at the other site
     */
    public void show(boolean attached, int remaining) {
        setText(Formats.attachment(attached, remaining));
        setAccessibleText(getText());
        icon.setIconCode(attached ? Feather.LINK : remaining > 0 ? Feather.LOG_OUT : Feather.SCISSORS);
        pseudoClassStateChanged(DETACHING, !attached && remaining > 0);
        pseudoClassStateChanged(DETACHED, !attached && remaining == 0);
        setVisible(true);
    }
}
