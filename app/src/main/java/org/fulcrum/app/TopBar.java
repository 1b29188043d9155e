package org.fulcrum.app;

import java.util.List;
import javafx.geometry.Insets;
import javafx.geometry.Pos;
import javafx.geometry.Side;
import javafx.scene.control.Button;
import javafx.scene.control.ContextMenu;
import javafx.scene.control.Label;
import javafx.scene.control.MenuItem;
import javafx.scene.layout.HBox;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.Theme;
import org.fulcrum.views.kit.data.AutomationText;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** The bar at the top of a window: cluster, screens, search, automation level, notices, and a menu. */
final class TopBar extends HBox {
    private static final double COMPACT_WIDTH = 1690;
    private static final double AUTOMATION_WIDTH = 1270;
    private static final double NARROW_WIDTH = 1100;
    private static final double SEARCH_WIDTH = 190;
    private static final double NAME_WIDTH = 64;

    private final Label cluster = Controls.label("console-title", "Fulcrum");
    private final Label site = Controls.label("caption");
    private final Label user = Controls.label("console-user");
    private final Button automation = new Button();
    private final FontIcon themeIcon = new FontIcon(Feather.MOON);

    TopBar(
            ScreenChoice screens,
            NoticeBell bell,
            Runnable search,
            Runnable undo,
            Runnable help,
            WindowCommands window) {
        super(4);
        getStyleClass().add("console-bar");
        setAlignment(Pos.CENTER_LEFT);
        setMinWidth(0);
        cluster.setId("cluster-name");
        VBox names = new VBox(cluster, site);
        names.setAlignment(Pos.CENTER_LEFT);
        names.setMinWidth(NAME_WIDTH);
        HBox.setMargin(names, new Insets(0, 10, 0, 0));
        Button find = new Button("", new FontIcon(Feather.SEARCH));
        find.setId("search-button");
        find.getStyleClass().add("search-button");
        find.setTooltip(Controls.tooltip("Search nodes, programs, users and commands (Ctrl+K)"));
        find.setAccessibleText("search");
        find.setOnAction(event -> search.run());
        automation.setId("automation");
        automation.getStyleClass().addAll("flat", "automation-level");
        automation.setTooltip(Controls.tooltip("How far the nodes move programs automatically"));
        automation.setMinWidth(0);
        automation.setOnAction(event -> screens.choose(ScreenName.POLICY));
        Button theme = Controls.iconButton("theme", themeIcon, "Switch between light and dark theme (Ctrl+T)");
        theme.setOnAction(event -> window.toggleTheme().run());
        Button undoButton = Controls.iconButton(
                "undo", new FontIcon(Feather.CORNER_UP_LEFT), "Cancel the running move, or undo the last one (Ctrl+Z)");
        undoButton.setOnAction(event -> undo.run());
        Button helpButton =
                Controls.iconButton("help-button", new FontIcon(Feather.HELP_CIRCLE), "Legend, keys and version (F1)");
        helpButton.setOnAction(event -> help.run());
        user.setId("user");
        user.setMinWidth(0);
        user.setGraphic(new FontIcon(Feather.USER));
        user.setTooltip(Controls.tooltip("Your name and your role, as the nodes see them"));
        Controls.collapseWhenHidden(automation, undoButton, theme);
        widthProperty().subscribe(width -> {
            boolean compact = width.doubleValue() < COMPACT_WIDTH;
            screens.setCompact(compact);
            find.setText(compact ? "" : "Search   Ctrl+K");
            find.setPrefWidth(compact ? USE_COMPUTED_SIZE : SEARCH_WIDTH);
            automation.setVisible(width.doubleValue() >= AUTOMATION_WIDTH);
            List.of(undoButton, theme).forEach(part -> part.setVisible(width.doubleValue() >= NARROW_WIDTH));
        });
        getChildren()
                .addAll(
                        names,
                        screens,
                        Controls.space(),
                        find,
                        automation,
                        user,
                        bell,
                        undoButton,
                        theme,
                        helpButton,
                        menuButton(window));
    }

    private static Button menuButton(WindowCommands window) {
        ContextMenu menu = new ContextMenu(
                item("New window (Ctrl+N)", window.openWindow()),
                item("Larger text (Ctrl++)", () -> window.changeTextSize().accept(1)),
                item("Smaller text (Ctrl+-)", () -> window.changeTextSize().accept(-1)),
                item(
                        "Text size of the system (Ctrl+0)",
                        () -> window.changeTextSize().accept(0)));
        Button button =
                Controls.iconButton("window-menu", new FontIcon(Feather.MORE_VERTICAL), "Windows and text size");
        button.setOnAction(event -> menu.show(button, Side.BOTTOM, 0, 0));
        return button;
    }

    private static MenuItem item(String text, Runnable action) {
        MenuItem item = new MenuItem(text);
        item.setOnAction(event -> action.run());
        return item;
    }

    void show(SnapshotIndex snapshot) {
        int sites = snapshot.snapshot().sites().size();
        cluster.setText(snapshot.localSite().orElse("Fulcrum"));
        site.setText(sites < 2 ? "cluster" : "site, 1 of " + sites);
        automation.setText(AutomationText.of(snapshot));
        Access access = snapshot.access();
        user.setText(access.equals(Access.UNKNOWN) ? "" : PlainText.of(access.user() + ", " + access.role()));
    }

    /** Updates the icon of the theme button. The icon shows the theme that a click would select. */
    void showTheme(Theme current) {
        themeIcon.setIconCode(current == Theme.LIGHT ? Feather.MOON : Feather.SUN);
    }
}
