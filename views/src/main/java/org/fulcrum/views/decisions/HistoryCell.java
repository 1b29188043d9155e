package org.fulcrum.views.decisions;

import java.time.ZoneId;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javafx.scene.control.Button;
import javafx.scene.control.Label;
import javafx.scene.control.ListCell;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.balancing.BalancingDecision;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Formats;
import org.jspecify.annotations.Nullable;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** List cell for one automatic migration: its reason, its gain, and on request the figures of the algorithm. */
final class HistoryCell extends ListCell<HistoryCell.Row> {
    /** The padding of a cell and the scroll bar, in pixels. */
    private static final double SIDE_MARGINS = 40;

    /** A decision, and whether its figures are shown. */
    record Row(BalancingDecision decision, boolean isExpanded) {}

    private final ZoneId zone;
    private final FontIcon chevron = new FontIcon(Feather.CHEVRON_RIGHT);
    private final Label program = Controls.label("decision-program");
    private final Label route = Controls.label("figure");
    private final Label time = Controls.label("caption");
    private final Label reason = line("history-reason");
    private final Label gain = line("history-gain");
    private final Label details = line("history-details");
    private final HBox box;

    HistoryCell(ZoneId zone, Consumer<Row> onToggle) {
        this.zone = zone;
        getStyleClass().add("decision-cell");
        Button toggle = new Button(null, chevron);
        toggle.getStyleClass().addAll("button-icon", "flat", "small", "history-more");
        toggle.setAccessibleText("show or hide the figures");
        toggle.setFocusTraversable(false);
        toggle.setOnAction(event -> Optional.ofNullable(getItem()).ifPresent(onToggle));
        time.setMinWidth(USE_PREF_SIZE);
        Controls.collapseWhenHidden(details);
        VBox texts = new VBox(2, Controls.row(program, route, Controls.space(), time), reason, gain, details);
        HBox.setHgrow(texts, Priority.ALWAYS);
        box = new HBox(14, toggle, texts);
        setPrefWidth(0);
    }

    private static Label line(String styleClass) {
        Label label = Controls.label(styleClass);
        label.setWrapText(true);
        label.setMinHeight(USE_PREF_SIZE);
        return label;
    }

    /** A list asks for the height without a width, so wrapped lines would not count. */
    @Override
    protected double computePrefHeight(double width) {
        return getGraphic() == null || getListView() == null
                ? super.computePrefHeight(width)
                : snappedTopInset() + box.prefHeight(getListView().getWidth() - SIDE_MARGINS) + snappedBottomInset();
    }

    @Override
    protected void updateItem(@Nullable Row row, boolean empty) {
        super.updateItem(row, empty);
        setGraphic(empty || row == null ? null : box);
        if (!empty && row != null) {
            BalancingDecision decision = row.decision;
            program.setText(Formats.job("", decision.command()));
            route.setText(PlainText.of(decision.subject() + ", from " + decision.from() + " to " + decision.to()));
            time.setText(Formats.time(decision.time(), zone));
            reason.setText("It " + ReasonText.of(decision.reason()) + ".");
            gain.setText(PlainText.of(decision.describeGain() + " " + decision.describeLoads()));
            details.setText(
                    decision.promise().details().stream().map(PlainText::of).collect(Collectors.joining("\n")));
            details.setVisible(row.isExpanded);
            chevron.setIconCode(row.isExpanded ? Feather.CHEVRON_DOWN : Feather.CHEVRON_RIGHT);
            setAccessibleText(String.join(" ", program.getText(), route.getText(), reason.getText(), gain.getText()));
        }
    }
}
