package org.fulcrum.views.decisions;

import java.time.Clock;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import javafx.scene.Node;
import javafx.scene.control.Label;
import javafx.scene.control.ListView;
import javafx.scene.input.KeyCode;
import javafx.scene.input.KeyEvent;
import javafx.scene.layout.Priority;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.balancing.BalancingDecision;
import org.fulcrum.runtime.api.operator.Archive;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.RepeatedQuestion;
import org.fulcrum.views.kit.table.ListSync;

/** The automatic migrations of the site, the latest first. Space or Enter shows the figures of a migration. */
public final class HistoryPane extends VBox {
    private final GainsRow gains = new GainsRow();
    private final ListView<HistoryCell.Row> list = new ListView<>();
    private final Label placeholder = Controls.paragraph("history-nothing", "placeholder-text");
    private final Label warning = Controls.label("screen-warning");
    private final Set<String> expanded = new HashSet<>();
    private final Archive archive;
    private final RepeatedQuestion question;
    private List<BalancingDecision> decisions = List.of();

    /** Creates an empty pane. */
    public HistoryPane(Archive archive, Clock clock, Executor fxThread) {
        super(6);
        this.archive = archive;
        question = new RepeatedQuestion(clock, fxThread);
        list.setId("history-list");
        list.setAccessibleText("automatic migrations");
        list.setAccessibleHelp("Space shows the figures of a migration");
        list.setPlaceholder(placeholder);
        list.setCellFactory(_ -> new HistoryCell(clock.getZone(), this::toggle));
        list.setPrefHeight(0);
        list.addEventFilter(KeyEvent.KEY_PRESSED, event -> {
            if (event.getCode() == KeyCode.SPACE || event.getCode() == KeyCode.ENTER) {
                Optional.ofNullable(list.getSelectionModel().getSelectedItem()).ifPresent(this::toggle);
                event.consume();
            }
        });
        setVgrow(list, Priority.ALWAYS);
        placeholder.setText("Asking the nodes…");
        getChildren().addAll(Controls.row(Controls.label("section-title", "Automatic migrations"), warning), list);
    }

    /** Returns the row of totals, which the screen shows at its top. */
    Node gains() {
        return gains;
    }

    void refresh(Instant now) {
        question.askIfDue(
                archive::balancing,
                history -> {
                    gains.show(history, now);
                    decisions = history.decisions();
                    placeholder.setText("Load balancing has migrated nothing in the last 7 days.");
                    warning.setText("");
                    render();
                },
                cause -> warning.setText("Cannot read the decisions: " + cause));
    }

    private void toggle(HistoryCell.Row row) {
        if (!expanded.remove(row.decision().id())) {
            expanded.add(row.decision().id());
        }
        render();
    }

    private void render() {
        Optional<String> selected = Optional.ofNullable(list.getSelectionModel().getSelectedItem())
                .map(row -> row.decision().id());
        List<String> ids = decisions.stream().map(BalancingDecision::id).toList();
        expanded.retainAll(ids);
        ListSync.syncValues(
                list.getItems(),
                decisions.stream()
                        .map(decision -> new HistoryCell.Row(decision, expanded.contains(decision.id())))
                        .toList(),
                row -> row.decision().id());
        selected.ifPresent(id -> list.getSelectionModel().select(ids.indexOf(id)));
    }
}
