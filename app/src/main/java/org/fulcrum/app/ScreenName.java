package org.fulcrum.app;

import java.util.Locale;
import java.util.stream.Stream;
import javafx.scene.input.KeyCode;
import org.kordamp.ikonli.feather.Feather;

/** The screens of the console, in the order of their buttons. Ctrl and the number of a screen show that screen. */
public enum ScreenName {
    /** Figures, the map, and what needs attention. */
    OVERVIEW("Overview", Feather.GRID, KeyCode.DIGIT1),
    /** The table of programs. */
    PROGRAMS("Programs", Feather.LIST, KeyCode.DIGIT2),
    /** The gains, the recommended moves and the automatic migrations. */
    DECISIONS("Decisions", Feather.COMPASS, KeyCode.DIGIT3),
    /** The policy of automatic moves. */
    POLICY("Policy", Feather.SLIDERS, KeyCode.DIGIT4),
    /** One node and its last hour. */
    NODE("Node", Feather.SERVER, KeyCode.DIGIT5),
    /** The events of the last day. */
    EVENTS("Events", Feather.CLOCK, KeyCode.DIGIT6),
    /** The priorities between sites. */
    SITES("Sites", Feather.GLOBE, KeyCode.DIGIT7),
    /** The jobs that could leave their nodes, and the obstacles of the others. */
    READINESS("Readiness", Feather.CHECK_SQUARE, KeyCode.DIGIT8);

    final String title;
    final Feather icon;
    final KeyCode key;

    ScreenName(String title, Feather icon, KeyCode key) {
        this.title = title;
        this.icon = icon;
        this.key = key;
    }

    /** Returns the name in lower case. */
    public String word() {
        return title.toLowerCase(Locale.ROOT);
    }

    /** Returns the screen with a name. {@code processes} also names the programs, and any other text the overview. */
    public static ScreenName parse(String word) {
        return Stream.of(values())
                .filter(name -> name.word().equals(word))
                .findFirst()
                .orElse(word.equals("processes") ? PROGRAMS : OVERVIEW);
    }
}
