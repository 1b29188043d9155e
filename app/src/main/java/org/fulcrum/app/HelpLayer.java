package org.fulcrum.app;

import javafx.scene.Node;
import javafx.scene.control.Button;
import javafx.scene.control.Label;
import javafx.scene.control.ScrollPane;
import javafx.scene.layout.GridPane;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.Region;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.Release;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.HomeBadge;
import org.fulcrum.views.kit.ModalLayer;
import org.fulcrum.views.kit.Term;
import org.fulcrum.views.kit.data.HomePalette;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** Layer on top of the screens with the legend, the list of keys, and the version. */
final class HelpLayer extends ModalLayer {
    private static final double WIDTH = 940;
    private static final double HEIGHT = 680;
    private static final double MARGIN = 16;

    private static final String KEYS = """
    Ctrl+1 … 8|choose a screen
    Ctrl+K, Ctrl+E|search; show shortened texts in full
    Ctrl+Z|cancel the running move, or undo the last one
    Arrows|go from card to card, and from chip to chip
    Enter|open or resume a job; move a program
    M, B, H|move to a chosen node, the best node, or home
    S, K, P|store a job; checkpoint it; move only its processes
    J|give the job of a program a new home
    Space, Ctrl+A|select a job, a program or a node; all nodes
    C|cancel the move of a chip
    I|show the page of a job or a node
    M|open the maintenance of nodes
    C, D, P, O|cordon, drain, switch off, or open a node
    Shift+F10|open the menu of a card or chip
    Escape|end a drag, or close a pane
    Ctrl+T, Ctrl+N|change the theme; open another window
    Ctrl and + - 0|change the size of the text
    """;

    private final Button close = Controls.button("help-close", "Close", this::close);

    void show() {
        HBox columns = new HBox(28, section("Colours and icons", legend()), section("Keys", keys()));
        VBox words = section("Words", words());
        words.setPrefWidth(USE_COMPUTED_SIZE);
        ScrollPane scroll = new ScrollPane(new VBox(14, columns, words));
        scroll.setFitToWidth(true);
        Label version = Controls.label("caption", "Fulcrum " + Release.current().describe());
        version.setId("help-version");
        VBox pane = new VBox(12, scroll, Controls.row(version, Controls.space(), close));
        pane.setId("help");
        pane.getStyleClass().add("help-pane");
        pane.setMaxSize(WIDTH, USE_PREF_SIZE);
        pane.setPrefHeight(Math.min(HEIGHT, getHeight() - MARGIN));
        VBox.setVgrow(scroll, Priority.ALWAYS);
        open(pane, close::requestFocus);
    }

    private static VBox section(String title, GridPane grid) {
        VBox section = new VBox(8, Controls.label("chooser-title", title), grid);
        section.setPrefWidth(0);
        HBox.setHgrow(section, Priority.ALWAYS);
        return section;
    }

    private static GridPane legend() {
        GridPane grid = new GridPane(12, 6);
        HomeBadge badge = new HomeBadge(new HomePalette());
        badge.show("n1");
        add(grid, badge, "the home node of a program; each home has its colour");
        add(grid, new FontIcon(Feather.LAYERS), "a job, with the number of its processes");
        add(grid, new FontIcon(Feather.LINK), "one part of a multi-node job");
        add(grid, new FontIcon(Feather.HOME), "the program runs on its home node");
        add(grid, new FontIcon(Feather.SEND), "it runs elsewhere, and still needs its home");
        add(grid, new FontIcon(Feather.LOG_OUT), "it is leaving; or the node is being drained");
        add(grid, new FontIcon(Feather.CORNER_DOWN_LEFT), "it is returning home");
        add(grid, new FontIcon(Feather.ANCHOR), "it cannot move, and a job is then yellow");
        add(grid, new FontIcon(Feather.X_OCTAGON), "it was lost with a node");
        add(grid, new FontIcon(Feather.LOCK), "the node is cordoned, and takes no programs");
        add(grid, new FontIcon(Feather.CLOCK), "age of the information; a card fades after 5 s");
        add(grid, new FontIcon(Feather.WIFI_OFF), "no news for 20 s");
        add(grid, swatch("tile-used"), "blue: the node has free CPUs");
        add(grid, swatch("tile-busy"), "yellow: programs want 85 % of the CPUs");
        add(grid, swatch("tile-crowded"), "red: programs wait for CPUs or memory");
        add(grid, swatch("tile-silent"), "dark grey: the node is silent");
        add(grid, swatch("tile-off"), "pale grey: the node is off for maintenance");
        add(grid, swatch("tile-dead"), "black or white edge: the node has died");
        return grid;
    }

    private static GridPane words() {
        GridPane grid = new GridPane(12, 6);
        for (Term term : Term.values()) {
            Label word = Controls.label("help-key", term.word());
            word.setMinWidth(USE_PREF_SIZE);
            add(grid, word, term.meaning());
        }
        return grid;
    }

    private static Region swatch(String styleClass) {
        Region swatch = new Region();
        swatch.getStyleClass().addAll("legend-swatch", styleClass);
        return swatch;
    }

    private static GridPane keys() {
        GridPane grid = new GridPane(12, 6);
        KEYS.lines().forEach(line -> {
            Label key = Controls.label("help-key", line.substring(0, line.indexOf('|')));
            key.setMinWidth(USE_PREF_SIZE);
            add(grid, key, line.substring(line.indexOf('|') + 1));
        });
        return grid;
    }

    private static void add(GridPane grid, Node symbol, String meaning) {
        grid.addRow(grid.getRowCount(), symbol, Controls.label("figure", meaning));
    }
}
