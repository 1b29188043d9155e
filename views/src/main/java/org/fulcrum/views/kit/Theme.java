package org.fulcrum.views.kit;

import atlantafx.base.theme.PrimerDark;
import atlantafx.base.theme.PrimerLight;
import java.net.URL;
import java.util.Locale;
import java.util.Objects;
import javafx.application.Application;
import javafx.scene.Scene;

/** Light and dark theme of the console. Both extend AtlantaFX's Primer theme with Fulcrum's own shapes and colours. */
public enum Theme {
    /** Dark text on a light background. */
    LIGHT(new PrimerLight().getUserAgentStylesheet(), "light.css"),
    /** Light text on a dark background. */
    DARK(new PrimerDark().getUserAgentStylesheet(), "dark.css");

    private final String base;
    private final String colours;

    Theme(String base, String colours) {
        this.base = base;
        this.colours = colours;
    }

    /** Applies this theme to a scene. The Primer stylesheet applies to all windows of the program. */
    public void apply(Scene scene) {
        Application.setUserAgentStylesheet(base);
        scene.getStylesheets()
                .setAll(
                        sheet("bridge.css"),
                        sheet(colours),
                        sheet("fulcrum.css"),
                        sheet("overview.css"),
                        sheet("screens.css"),
                        sheet("panes.css"),
                        sheet("maintenance.css"),
                        sheet("tasks.css"),
                        sheet("balancing.css"));
    }

    /** Returns the other theme. */
    public Theme opposite() {
        return this == LIGHT ? DARK : LIGHT;
    }

    /** Returns the theme with the name {@code light} or {@code dark}. Any other text means light. */
    public static Theme parse(String text) {
        return "dark".equals(text.toLowerCase(Locale.ROOT)) ? DARK : LIGHT;
    }

    /** Returns the name of this theme, as {@link #parse} reads it. */
    public String lowerCaseName() {
        return name().toLowerCase(Locale.ROOT);
    }

    private static String sheet(String name) {
        URL url = Theme.class.getResource(name);
        return Objects.requireNonNull(url, name).toExternalForm();
    }
}
