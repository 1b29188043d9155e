package org.fulcrum.views.events;

import java.io.File;
import java.time.Clock;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import javafx.geometry.Pos;
import javafx.scene.control.Button;
import javafx.scene.control.ComboBox;
import javafx.scene.control.Label;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.VBox;
import javafx.stage.FileChooser;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.operator.Archive;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.Screen;
import org.fulcrum.views.kit.data.BackgroundUpdate;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.kit.table.FilterField;
import org.fulcrum.views.kit.table.IndexedRows;
import org.fulcrum.views.kit.table.SteadyTable;
import org.jspecify.annotations.Nullable;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** Screen with the events of the last 24 hours, newest first. New events wait while the pointer is over the table. */
public final class EventsView extends VBox implements Screen {
    /** Min width of a table that has a column for the details, in pixels. */
    private static final double WIDE = 1400;

    /** An entry of a drop-down list. */
    private record Option<T>(String label, T value) {
        @Override
        public String toString() {
            return label;
        }
    }

    /** Filtered events, with the value of {@link EventsView#choice} when the filtering began. */
    private record Result(
            List<ClusterEvent> matching,
            RepeatedEvents folded,
            IndexedRows<ClusterEvent> rows,
            int total,
            int choice) {}

    private final SteadyTable<ClusterEvent> table = new SteadyTable<>("event-table", EventText::mark);
    private final FilterField filter = new FilterField("event-filter", "Node, job, program, person or reason", table);
    private final ComboBox<Option<Optional<ClusterEvent.Kind>>> kind = new ComboBox<>();
    private final ComboBox<Option<Duration>> period = new ComboBox<>();
    private final Label count = Controls.label("caption");
    private final Label warning = Controls.label("screen-warning");
    private final Label details = Controls.label("event-details");
    private final Label placeholder = Controls.label("placeholder-text", "Asking the nodes for their events…");
    private final HBox exports = new HBox(8);
    private final Clock clock;
    private final EventLog log;
    private final EventExporter exporter;
    private final BackgroundUpdate<Result> update;
    private @Nullable Result waiting;
    private @Nullable Result shownResult;

    /** Counts the user's changes of the filters. These changes replace the rows also under the pointer. */
    private int choice;

    private int shownChoice;

    /**
     * Creates an empty screen.
     *
     * @param clock gives the time, and the zone in which times are shown
     * @param fxThread executor that runs tasks on the JavaFX thread
     * @param background executor that filters events and writes files
     */
    public EventsView(Archive archive, Notice.Board notices, Clock clock, Executor fxThread, Executor background) {
        super(10);
        this.clock = clock;
        update = new BackgroundUpdate<>(fxThread, background, this::prepare, this::showResult);
        log = new EventLog(archive, Archive.EVENT_AGE, clock, fxThread, update::request);
        exporter = new EventExporter(notices, fxThread, background);
        getStyleClass().add("events-view");
        prepareTable();
        prepareFilters();
        layOut();
        showSelection();
    }

    private void prepareTable() {
        table.setAccessibleText("events");
        table.setPlaceholder(placeholder);
        table.addColumn("Time", 184, event -> Formats.time(event.time().toInstant(), clock.getZone()))
                .setMaxWidth(230);
        table.addColumn("Kind", 62, event -> event.kind().word());
        table.addColumn("Node", 110, EventText::node);
        table.addWideColumn("Job, program or event", 220, EventText::subject);
        table.addColumn("Asked by", 150, EventText::askedBy);
        table.addWideColumn("Reason", 144, EventText::reason);
        table.addColumn(
                "Result",
                92,
                event -> shownResult == null ? "" : shownResult.folded().result(event));
        table.addWideColumn("Details", 220, EventText::detail)
                .visibleProperty()
                .bind(table.widthProperty().greaterThanOrEqualTo(WIDE));
        table.onSelection(this::showSelection);
        table.hoverProperty().subscribe((before, over) -> {
            if (!over && waiting != null) {
                showResult(waiting);
            }
        });
    }

    private void prepareFilters() {
        kind.setId("event-kind");
        kind.setAccessibleText("kind of events");
        kind.getItems().add(new Option<>("All kinds", Optional.empty()));
        for (ClusterEvent.Kind value : ClusterEvent.Kind.values()) {
            kind.getItems()
                    .add(new Option<>(value.name().charAt(0) + value.word().substring(1), Optional.of(value)));
        }
        period.setId("event-period");
        period.setAccessibleText("period");
        period.getItems().add(new Option<>("Last 24 hours", Archive.EVENT_AGE));
        period.getItems().add(new Option<>("Last 6 hours", Duration.ofHours(6)));
        period.getItems().add(new Option<>("Last hour", Duration.ofHours(1)));
        period.getItems().add(new Option<>("Last 10 minutes", Duration.ofMinutes(10)));
        for (ComboBox<?> list : List.of(kind, period)) {
            list.setMinWidth(USE_PREF_SIZE);
            list.getSelectionModel().selectFirst();
            list.valueProperty().subscribe((before, now) -> choiceChanged());
        }
        filter.textProperty().subscribe((before, now) -> choiceChanged());
    }

    private void layOut() {
        for (EventExporter.Format format : EventExporter.Format.values()) {
            Button button = new Button(format + "…", new FontIcon(Feather.DOWNLOAD));
            button.setId("event-export-" + format.extension());
            button.setTooltip(Controls.tooltip("Export the shown events as " + format));
            button.setMinWidth(USE_PREF_SIZE);
            button.setOnAction(event -> export(format));
            exports.getChildren().add(button);
        }
        exports.setDisable(true);
        filter.setPrefWidth(380);
        HBox top = new HBox(8, filter, kind, period, Controls.space(), exports);
        top.setAlignment(Pos.CENTER_LEFT);
        count.setId("event-count");
        count.setMinWidth(USE_PREF_SIZE);
        warning.setId("event-warning");
        details.setId("event-details");
        details.setWrapText(true);
        details.setMaxWidth(Double.MAX_VALUE);
        VBox.setVgrow(table, Priority.ALWAYS);
        getChildren().addAll(top, table, details, new HBox(16, count, warning));
    }

    /** Exports the shown events, oldest first like {@code fulcrum events}. */
    private void export(EventExporter.Format format) {
        List<ClusterEvent> events = shownResult == null ? List.of() : shownResult.matching();
        FileChooser chooser = new FileChooser();
        chooser.setTitle("Export " + Formats.quantity(events.size(), "event"));
        chooser.setInitialFileName("fulcrum-events-" + LocalDate.now(clock) + "." + format.extension());
        chooser.getExtensionFilters().add(new FileChooser.ExtensionFilter(format.name(), "*." + format.extension()));
        File file = chooser.showSaveDialog(getScene().getWindow());
        if (file != null) {
            exporter.export(events, format, file.toPath());
        }
    }

    /** Fetches new events if they are due. Snapshots arrive only while the screen is visible. */
    @Override
    public void show(SnapshotIndex cluster) {
        log.refreshIfDue();
    }

    private void choiceChanged() {
        choice++;
        update.request();
    }

    private Supplier<Result> prepare() {
        List<ClusterEvent> events = log.events();
        EventFilter chosen = new EventFilter(
                filter.words(),
                kind.getValue().value(),
                clock.instant().minus(period.getValue().value()));
        int current = choice;
        return () -> {
            List<ClusterEvent> matching = chosen.apply(events);
            RepeatedEvents folded = RepeatedEvents.of(matching.reversed());
            return new Result(
                    matching, folded, new IndexedRows<>(folded.events(), event -> event), events.size(), current);
        };
    }

    private void showResult(Result result) {
        warning.setText(log.warning());
        if (log.isLoaded()) {
            placeholder.setText(
                    result.total() == 0 ? "No events in the last 24 hours." : "No event matches the filter.");
        } else if (!log.warning().isEmpty()) {
            placeholder.setText(log.warning());
        }
        boolean held = result.choice() == shownChoice && table.isHeld();
        waiting = held ? result : null;
        if (!held) {
            shownChoice = result.choice();
            shownResult = result;
            table.show(result.rows());
            showSelection();
        }
        int shown = table.rows().list().size();
        int matching = result.matching().size();
        int newer = held ? result.rows().positionOf(table.rows().keyAt(0)) : 0;
        exports.setDisable(shown == 0);
        count.setText((matching < result.total() ? Formats.count(matching) + " of " : "")
                + Formats.quantity(result.total(), "event")
                + (newer > 0 ? "; move the pointer off the table to see " + Formats.count(newer) + " new" : ""));
    }

    private void showSelection() {
        details.setText(table.selectedRows(1).stream()
                .findFirst()
                .map(event -> EventText.full(event, clock.getZone()))
                .orElse("Select an event to see all its details."));
    }
}
