package org.fulcrum.views.kit;

import javafx.scene.control.Label;
import javafx.scene.control.OverrunStyle;
import org.fulcrum.views.kit.data.HomePalette;

/** Label with the name of a home node, on the colour of that node. */
public final class HomeBadge extends Label {
    private static final int MAX_WHOLE_CHARACTERS = 10;
    private static final double SHORTENED_WIDTH = 88;

    private final HomePalette palette;
    private String home = "";

    /** Creates an empty badge. */
    public HomeBadge(HomePalette palette) {
        this.palette = palette;
        getStyleClass().add("home-badge");
        // The names of a cluster's nodes usually differ at their end.
        setTextOverrun(OverrunStyle.LEADING_ELLIPSIS);
    }

    /** Shows the name and colour of a home node. */
    public void show(String name) {
        if (name.equals(home)) {
            return;
        }
        getStyleClass().removeIf(style -> style.startsWith("home-") && !style.equals("home-badge"));
        getStyleClass().add(palette.styleClass(name));
        home = name;
        setText(name);
        setMinWidth(name.length() > MAX_WHOLE_CHARACTERS ? SHORTENED_WIDTH : USE_PREF_SIZE);
        setMaxWidth(getMinWidth());
        setAccessibleText("home " + name);
    }
}
