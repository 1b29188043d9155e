package org.fulcrum.views.overview;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javafx.css.PseudoClass;
import javafx.geometry.Pos;
import javafx.scene.control.Button;
import javafx.scene.control.Hyperlink;
import javafx.scene.control.Label;
import javafx.scene.control.ScrollPane;
import javafx.scene.control.Tooltip;
import javafx.scene.input.Clipboard;
import javafx.scene.input.DataFormat;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.VBox;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.table.ListSync;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/**
 * The list "Needs attention". While the pointer is over the list, its rows keep their places, texts and buttons. A row
 * whose cause has gone is then only disabled.
 */
final class AttentionList extends VBox {
    private static final PseudoClass HAS_DETAILS = PseudoClass.getPseudoClass("has-details");

    private final Label title = Controls.label("section-title", "Needs attention");
    private final Label allWell = new Label();
    private final FontIcon tick = new FontIcon(Feather.CHECK_CIRCLE);
    private final VBox list = new VBox();
    private final Map<String, RowView> views = new HashMap<>();
    private Attention.Findings latest = new Attention.Findings(List.of(), 0, 0);
    private final Hyperlink acknowledged = new Hyperlink();
    private final Button fold =
            Controls.iconButton("side-fold", new FontIcon(Feather.CHEVRONS_RIGHT), "Fold the panel away");
    private final Consumer<Attention.Row> onAcknowledge;

    AttentionList(Consumer<Attention.Row> onAcknowledge, Runnable onShowAll) {
        super(6);
        this.onAcknowledge = onAcknowledge;
        acknowledged.setId("attention-acknowledged");
        acknowledged.setOnAction(event -> onShowAll.run());
        Controls.collapseWhenHidden(acknowledged);
        setId("attention");
        getStyleClass().add("attention-list");
        title.setId("attention-title");
        allWell.getStyleClass().add("all-well");
        ScrollPane scroll = new ScrollPane(list);
        scroll.setFitToWidth(true);
        scroll.setHbarPolicy(ScrollPane.ScrollBarPolicy.NEVER);
        VBox.setVgrow(scroll, Priority.ALWAYS);
        fold.getStyleClass().setAll("acknowledge");
        HBox head = Controls.row(title, Controls.space(), fold);
        head.getStyleClass().add("attention-head");
        getChildren().addAll(head, scroll, acknowledged);
        list.hoverProperty().addListener((observed, before, now) -> show(latest));
    }

    Button foldButton() {
        return fold;
    }

    void onFold(Runnable action) {
        fold.setOnAction(event -> action.run());
    }

    /** An empty list is good news only while news arrives. */
    void showConnected(boolean connected) {
        allWell.setText(connected ? "Nothing needs attention" : "Unknown without a connection");
        allWell.setGraphic(connected ? tick : null);
    }

    void show(Attention.Findings findings) {
        latest = findings;
        int shown = findings.rows().size();
        acknowledged.setText("Show " + findings.acknowledged() + " acknowledged");
        acknowledged.setVisible(findings.acknowledged() > 0);
        title.setText(
                findings.count() > shown
                        ? "Needs attention (" + shown + " of " + Formats.count(findings.count()) + ")"
                        : "Needs attention");
        Set<String> ids = findings.rows().stream().map(Attention.Row::id).collect(Collectors.toSet());
        if (list.isHover() && !views.isEmpty()) {
            views.forEach((id, view) -> view.setDisable(!ids.contains(id)));
            // New rows come last, where they push nothing away.
            findings.rows().stream()
                    .filter(row -> views.size() < Attention.MAX_ROWS && !views.containsKey(row.id()))
                    .forEach(row -> list.getChildren().add(view(row)));
        } else {
            views.keySet().retainAll(ids);
            ListSync.sync(
                    list.getChildren(),
                    shown == 0
                            ? List.of(allWell)
                            : findings.rows().stream().map(this::view).toList());
        }
    }

    private RowView view(Attention.Row row) {
        RowView view = views.computeIfAbsent(row.id(), id -> new RowView(row));
        view.setDisable(false);
        view.text.setText(row.text());
        view.showDetails(row.details());
        view.button.setText(row.action().label());
        view.button.setOnAction(event -> row.action().callback().run());
        view.button.setDisable(row.refusal().isPresent());
        view.reason.setText(row.refusal().map(cause -> "This " + cause).orElse(row.text()));
        view.acknowledge.setOnAction(event -> onAcknowledge.accept(row));
        return view;
    }

    /** A click on the text, or Space, opens the details. */
    private static final class RowView extends VBox {
        private final Hyperlink text = new Hyperlink();
        private final Button button = new Button();
        private final Tooltip reason = Controls.tooltip("");
        private final Button acknowledge;
        private final Label details = Controls.label("attention-details");
        private final Hyperlink copy = new Hyperlink("Copy");
        private final VBox opened = new VBox(2, details, copy);

        RowView(Attention.Row row) {
            super(4);
            acknowledge = Controls.iconButton(
                    "acknowledge-" + row.id(),
                    new FontIcon(Feather.CHECK),
                    "Acknowledge: hide this row until its cause has ended");
            acknowledge.getStyleClass().setAll("acknowledge");
            // Controls consume the pointer's moves. The row's tooltip alone would open at an old position, under the
            // pointer, and so end the hover.
            List.of(this, text, button).forEach(part -> Tooltip.install(part, reason));
            setId(row.id());
            getStyleClass().addAll("attention-row", "kind-" + row.kind().name().toLowerCase(Locale.ROOT));
            text.getStyleClass().add("attention-text");
            text.setWrapText(true);
            text.setMinHeight(USE_PREF_SIZE);
            text.setMaxWidth(Double.MAX_VALUE);
            text.setAccessibleHelp("Space shows the details");
            text.setOnAction(event ->
                    opened.setVisible(!opened.isVisible() && !details.getText().isEmpty()));
            HBox.setHgrow(text, Priority.ALWAYS);
            button.getStyleClass().add("small");
            button.setMinWidth(USE_PREF_SIZE);
            details.setWrapText(true);
            details.setMinHeight(USE_PREF_SIZE);
            copy.getStyleClass().add("attention-copy");
            copy.setOnAction(event -> Clipboard.getSystemClipboard()
                    .setContent(Map.of(DataFormat.PLAIN_TEXT, text.getText() + "\n" + details.getText())));
            opened.setVisible(false);
            Controls.collapseWhenHidden(opened);
            HBox line = new HBox(6, new FontIcon(icon(row.kind())), text, button, acknowledge);
            line.getStyleClass().add("attention-line");
            line.setAlignment(Pos.CENTER_LEFT);
            getChildren().addAll(line, opened);
        }

        void showDetails(String lines) {
            details.setText(lines);
            text.pseudoClassStateChanged(HAS_DETAILS, !lines.isEmpty());
            text.setFocusTraversable(!lines.isEmpty());
        }

        private static Feather icon(Attention.Kind kind) {
            return switch (kind) {
                case LOST -> Feather.X_OCTAGON;
                case DEAD -> Feather.SERVER;
                case MEMORY, OVERLOAD -> Feather.ALERT_TRIANGLE;
                case REBOOT -> Feather.REFRESH_CW;
                case HANDOVER -> Feather.CLOCK;
                case BLOCKED -> Feather.ANCHOR;
                case UNPROTECTED -> Feather.SHIELD_OFF;
                case DRAIN -> Feather.LOG_OUT;
                case DRAINED -> Feather.POWER;
                case STORED -> Feather.ARCHIVE;
                case SILENT, SITE -> Feather.WIFI_OFF;
                case RECOMMENDATION -> Feather.COMPASS;
            };
        }
    }
}
