package org.fulcrum.views.map.cards;

import java.time.ZoneId;
import java.util.List;
import java.util.stream.Stream;
import javafx.css.PseudoClass;
import javafx.geometry.Pos;
import javafx.scene.control.Button;
import javafx.scene.control.Label;
import javafx.scene.layout.HBox;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.OutageText;
import org.jspecify.annotations.Nullable;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** The part of a card that shows the outage of a node, with its lost and unreachable programs. */
final class LossList extends VBox {
    private static final PseudoClass NOT_RESPONDING = PseudoClass.getPseudoClass("not-responding");
    private static final double HEAD_HEIGHT = 34;
    private static final double LINE_HEIGHT = 20;
    private static final int MAX_LINES = 8;

    private final ZoneId zone;
    private final Label count = Controls.label("loss-count");
    private final Button dismiss = new Button("Dismiss");
    private final Label since = line("caption", "");
    private final VBox lines = new VBox();
    private @Nullable NodeLoss shown;

    LossList(ZoneId zone, Runnable onDismiss) {
        this.zone = zone;
        getStyleClass().add("loss-list");
        dismiss.getStyleClass().addAll("small", "loss-dismiss");
        dismiss.setMinWidth(USE_PREF_SIZE);
        dismiss.setOnAction(event -> onDismiss.run());
        HBox head = new HBox(8, count, Controls.space(), dismiss);
        head.setAlignment(Pos.CENTER_LEFT);
        head.setMinHeight(HEAD_HEIGHT);
        getChildren().addAll(head, since, lines);
    }

    /** Returns the height of the list for a loss, in pixels. */
    static double heightFor(NodeLoss loss) {
        return HEAD_HEIGHT
                + LINE_HEIGHT
                        * (1
                                + Math.min(
                                        OutageText.lost(loss).size()
                                                + OutageText.unreachable(loss).size(),
                                        MAX_LINES + 1));
    }

    void show(NodeLoss loss, boolean canDismiss) {
        dismiss.setVisible(canDismiss);
        if (loss.equals(shown)) {
            return;
        }
        shown = loss;
        String programs = OutageText.programs(loss);
        count.setText(programs.isEmpty() ? "No program was lost" : programs);
        count.setTooltip(Controls.tooltip(count.getText()));
        count.pseudoClassStateChanged(
                NOT_RESPONDING, loss.programs().isEmpty() && (loss.silent() || !programs.isEmpty()));
        since.setText((!loss.back() ? "Last news " : loss.silent() ? "Cut off " : "Died ")
                + Formats.time(loss.since(), zone));
        List<OutageText.Unit> lost = OutageText.lost(loss);
        lines.getChildren()
                .setAll(Controls.lines(
                        Stream.concat(lost.stream(), OutageText.unreachable(loss).stream())
                                .toList(),
                        MAX_LINES,
                        unit -> line(unit, lost.contains(unit)),
                        more -> line("caption", "and " + more + " more")));
    }

    private static Label line(OutageText.Unit unit, boolean lost) {
        Label label = line(lost ? "lost-program" : "unreachable-program", unit.line());
        label.setGraphic(new FontIcon(lost ? Feather.X_OCTAGON : Feather.WIFI_OFF));
        return label;
    }

    private static Label line(String styleClass, String text) {
        Label label = Controls.label(styleClass, text);
        label.setMinHeight(LINE_HEIGHT);
        return label;
    }
}
