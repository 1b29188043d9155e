package org.fulcrum.views.kit;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import javafx.geometry.Pos;
import javafx.scene.Node;
import javafx.scene.control.Button;
import javafx.scene.control.Label;
import javafx.scene.control.Tooltip;
import javafx.scene.input.MouseEvent;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.Region;
import javafx.util.Duration;
import org.kordamp.ikonli.javafx.FontIcon;

/** Creates and prepares simple controls. */
public final class Controls {
    private static final double TOOLTIP_WIDTH = 520;
    private static final Duration TERM_DELAY = Duration.millis(150);

    private Controls() {}

    /** Returns a tooltip that wraps long lines. A stylesheet cannot limit the width of a tooltip. */
    public static Tooltip tooltip(String text) {
        Tooltip tooltip = new Tooltip(text);
        tooltip.setWrapText(true);
        tooltip.setMaxWidth(TOOLTIP_WIDTH);
        tooltip.setConsumeAutoHidingEvents(false); // Escape must also reach an open pane
        return tooltip;
    }

    /** Returns an empty label with a style class. */
    public static Label label(String styleClass) {
        return label(styleClass, "");
    }

    /** Returns a label with a style class and a text. */
    public static Label label(String styleClass, String text) {
        Label label = new Label(text);
        label.getStyleClass().add(styleClass);
        return label;
    }

    /** Returns an empty label whose text continues on the next line. */
    public static Label paragraph(String id, String styleClass) {
        Label label = label(styleClass);
        label.setId(id);
        label.setWrapText(true);
        label.setMinHeight(Region.USE_PREF_SIZE);
        return label;
    }

    /** Returns a button that keeps its width. */
    public static Button button(String id, String text, Runnable action) {
        Button button = new Button(text);
        button.setId(id);
        button.setMinWidth(Region.USE_PREF_SIZE);
        button.setOnAction(event -> action.run());
        return button;
    }

    /** Returns a row whose controls are centred vertically. */
    public static HBox row(Node... parts) {
        HBox row = new HBox(10, parts);
        row.setAlignment(Pos.CENTER_LEFT);
        return row;
    }

    /** Returns a button that has an icon instead of a text. Tooltip and screen reader use the description. */
    public static Button iconButton(String id, FontIcon icon, String description) {
        Button button = new Button(null, icon);
        button.setId(id);
        button.setTooltip(tooltip(description));
        button.setAccessibleText(description);
        button.getStyleClass().addAll("button-icon", "flat");
        return button;
    }

    /** Returns an empty region that takes the free width of an {@link HBox}. */
    public static Region space() {
        Region space = new Region();
        HBox.setHgrow(space, Priority.ALWAYS);
        return space;
    }

    /**
     * Returns one line per row, for at most {@code maxRows} rows. If rows are left out, adds a last line.
     *
     * @param rest returns the last line from the number of rows that are left out
     */
    public static <T> List<Node> lines(List<T> rows, int maxRows, Function<T, Node> line, IntFunction<Node> rest) {
        List<Node> lines =
                new ArrayList<>(rows.stream().limit(maxRows).map(line).toList());
        if (rows.size() > maxRows) {
            lines.add(rest.apply(rows.size() - maxRows));
        }
        return lines;
    }

    /** Makes controls take no space while they are hidden. */
    public static void collapseWhenHidden(Node... nodes) {
        List.of(nodes).forEach(node -> node.managedProperty().bind(node.visibleProperty()));
    }

    /**
     * Returns a label for one of Fulcrum's own words. A dotted line invites the user to point at it for the
     * explanation.
     */
    public static Label term(String text, String explanation) {
        Label label = label("caption", text);
        label.getStyleClass().add("term");
        label.setAccessibleHelp(explanation);
        // Most terms are never pointed at, and a map has many of them.
        label.setOnMouseEntered(event -> {
            if (label.getTooltip() == null) {
                Tooltip tooltip = tooltip(explanation);
                tooltip.setShowDelay(TERM_DELAY);
                tooltip.setShowDuration(Duration.INDEFINITE);
                label.setTooltip(tooltip);
            }
        });
        label.setOnMouseMoved(MouseEvent::consume); // otherwise the tooltip of a parent wins
        return label;
    }
}
