package org.fulcrum.views.map.cards;

import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javafx.css.PseudoClass;
import javafx.geometry.Pos;
import javafx.scene.Node;
import javafx.scene.control.Button;
import javafx.scene.control.Label;
import javafx.scene.layout.HBox;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.JobOutlook;
import org.fulcrum.views.kit.data.OutageText;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** The part of a card that shows the outage of a node, with its lost and unreachable programs. */
final class LossList extends VBox {
    private static final PseudoClass NOT_RESPONDING = PseudoClass.getPseudoClass("not-responding");
    private static final double HEAD_HEIGHT = 34;
    private static final double LINE_HEIGHT = 20;
    private static final double OUTLOOK_HEIGHT = 16;
    private static final int MAX_LINES = 8;

    private final ZoneId zone;
    private final Label count = Controls.label("loss-count");
    private final Button dismiss = new Button("Dismiss");
    private final Label since = line("caption", "");
    private final VBox lines = new VBox();
    private List<Object> shown = List.of();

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
        int units = OutageText.units(loss).size();
        long jobs = OutageText.units(loss).stream()
                .limit(MAX_LINES)
                .filter(OutageText.Unit::isJob)
                .count();
        return HEAD_HEIGHT + LINE_HEIGHT * (1 + Math.min(units, MAX_LINES + 1)) + OUTLOOK_HEIGHT * jobs;
    }

    /** Returns the numbers of the shown loss. */
    String summary() {
        return count.getText();
    }

    void show(NodeLoss loss, SnapshotIndex cluster, boolean canDismiss) {
        dismiss.setVisible(canDismiss);
        Map<OutageText.Unit, JobOutlook> outlooks = new HashMap<>();
        OutageText.units(loss).stream()
                .filter(OutageText.Unit::isJob)
                .forEach(job -> outlooks.put(job, JobOutlook.of(cluster, loss, job, zone)));
        if (shown.equals(List.of(loss, outlooks))) {
            return;
        }
        shown = List.of(loss, outlooks);
        String programs = OutageText.programs(
                loss, unit -> outlooks.containsKey(unit) && outlooks.get(unit).continues());
        count.setText(programs.isEmpty() ? "No program was lost" : programs);
        count.setTooltip(Controls.tooltip(count.getText()));
        count.pseudoClassStateChanged(
                NOT_RESPONDING, loss.programs().isEmpty() && (loss.silent() || !programs.isEmpty()));
        since.setText((!loss.back() ? "Last news " : loss.silent() ? "Cut off " : "Died ")
                + Formats.time(loss.since(), zone));
        List<OutageText.Unit> lost = OutageText.lost(loss);
        lines.getChildren()
                .setAll(Controls.lines(
                        OutageText.units(loss),
                        MAX_LINES,
                        unit -> line(unit, lost.contains(unit), Optional.ofNullable(outlooks.get(unit))),
                        more -> line("caption", "and " + more + " more")));
    }

    private static Node line(OutageText.Unit unit, boolean lost, Optional<JobOutlook> outlook) {
        boolean continues = outlook.filter(JobOutlook::continues).isPresent();
        Label label =
                line(continues ? "restarting-program" : lost ? "lost-program" : "unreachable-program", unit.line());
        label.setGraphic(new FontIcon(continues ? Feather.SHIELD : lost ? Feather.X_OCTAGON : Feather.WIFI_OFF));
        return outlook.<Node>map(known -> {
                    Label text = Controls.label("loss-outlook", known.text());
                    text.setMinHeight(OUTLOOK_HEIGHT);
                    return new VBox(label, text);
                })
                .orElse(label);
    }

    private static Label line(String styleClass, String text) {
        Label label = Controls.label(styleClass, text);
        label.setMinHeight(LINE_HEIGHT);
        return label;
    }
}
