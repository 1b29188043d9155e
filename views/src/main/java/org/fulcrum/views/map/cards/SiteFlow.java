package org.fulcrum.views.map.cards;

import javafx.css.PseudoClass;
import javafx.geometry.Pos;
import javafx.scene.control.Label;
import javafx.scene.layout.HBox;
import org.fulcrum.runtime.api.SiteSnapshot;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.map.model.LaneText;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** Two arrows for the programs that run at the other site: guests from there, and local programs there. */
final class SiteFlow extends HBox {
    private static final PseudoClass USED = PseudoClass.getPseudoClass("used");
    private static final PseudoClass MOVING = PseudoClass.getPseudoClass("moving");

    private final Label inward = arrow(Feather.ARROW_UP);
    private final Label outward = arrow(Feather.ARROW_DOWN);

    SiteFlow(String site) {
        super(8);
        setId("flow-" + site);
        setAlignment(Pos.CENTER_LEFT);
        getChildren().addAll(outward, inward);
    }

    private static Label arrow(Feather icon) {
        Label label = Controls.label("site-flow");
        label.setGraphic(new FontIcon(icon));
        label.setMinWidth(USE_PREF_SIZE);
        return label;
    }

    /** Shows the numbers. {@code leaving} and {@code returning} count the local programs on their way. */
    void show(SiteSnapshot site, long leaving, long returning) {
        show(
                outward,
                Formats.quantity(site.localProcessesThere(), "local program") + " there",
                site.localProcessesThere(),
                leaving,
                " going");
        show(
                inward,
                Formats.quantity(site.guestsHere(), "guest") + " here",
                site.guestsHere(),
                returning,
                " local returning");
        setAccessibleText(LaneText.exchangedProcesses(site));
    }

    private static void show(Label arrow, String text, int count, long moving, String verb) {
        arrow.setText(text + (moving == 0 ? "" : ", " + moving + verb));
        arrow.pseudoClassStateChanged(USED, count > 0);
        arrow.pseudoClassStateChanged(MOVING, moving > 0);
    }
}
