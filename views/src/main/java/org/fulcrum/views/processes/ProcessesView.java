package org.fulcrum.views.processes;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import javafx.geometry.Pos;
import javafx.scene.control.Label;
import javafx.scene.control.SelectionMode;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.Operator;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.Screen;
import org.fulcrum.views.kit.data.BackgroundUpdate;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.HomePalette;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.kit.data.ProgramCommands;
import org.fulcrum.views.kit.data.ProgramEntry;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.kit.table.FilterField;
import org.fulcrum.views.kit.table.IndexedRows;
import org.fulcrum.views.kit.table.SteadyTable;
import org.jspecify.annotations.Nullable;

/** Screen with a table of all programs, commands for the selected programs, and a diagnosis of one program. */
public final class ProcessesView extends VBox implements Screen {
    /**
     * A listing with the circumstances of its computation.
     *
     * @param choice value of {@link ProcessesView#choice} when the computation began
     * @param held whether the rows have kept their places
     */
    private record Result(ProgramListing listing, int choice, boolean held) {}

    private final SteadyTable<ProgramEntry> table = new SteadyTable<>("process-table", ProgramEntry::mark);
    private final FilterField filter = new FilterField("process-filter", "Command, pid, user, node or state", table);
    private final Label count = Controls.label("caption");
    private final Label placeholder = Controls.label("placeholder-text", "Waiting for information about the cluster…");
    private final ProgramColumns columns;
    private final ActionBar actions;
    private final DiagnosisPanel diagnosis;
    private final BackgroundUpdate<Result> update;
    private ProgramListing listing = ProgramListing.EMPTY;
    private @Nullable SnapshotIndex cluster;
    private @Nullable ProcessKey toReveal;

    /** Counts the user's changes of filter and order. These changes rearrange the rows also under the pointer. */
    private int choice;

    private int shownChoice;

    /**
     * Creates an empty screen.
     *
     * @param fxThread executor that runs tasks on the JavaFX thread
     * @param background executor that filters and sorts
     */
    public ProcessesView(
            Operator operator,
            ProgramCommands commands,
            Notice.Board notices,
            HomePalette palette,
            Executor fxThread,
            Executor background) {
        super(10);
        getStyleClass().add("programs-view");
        columns = new ProgramColumns(table, palette);
        table.getSelectionModel().setSelectionMode(SelectionMode.MULTIPLE);
        actions = new ActionBar(table, commands, new TermsController(operator, notices, fxThread));
        diagnosis = new DiagnosisPanel(commands);
        update = new BackgroundUpdate<>(fxThread, background, this::prepare, this::showResult);
        layOut();
        table.onSelection(this::showSelection);
        table.setOnSort(event -> choiceChanged());
        filter.textProperty().subscribe((before, now) -> choiceChanged());
    }

    private void layOut() {
        table.setAccessibleText("programs");
        table.setPlaceholder(placeholder);
        count.setId("process-count");
        count.setMinWidth(USE_PREF_SIZE);
        filter.setPrefWidth(380);
        HBox top = new HBox(12, filter, Controls.space(), actions);
        top.setAlignment(Pos.CENTER_LEFT);
        HBox middle = new HBox(12, table, diagnosis);
        HBox.setHgrow(table, Priority.ALWAYS);
        VBox.setVgrow(middle, Priority.ALWAYS);
        middle.setMinHeight(0);
        Label keys = Controls.label("caption", "Shift and Ctrl select several programs. Drag them to move them.");
        getChildren().addAll(top, middle, new HBox(12, count, Controls.space(), keys));
    }

    @Override
    public void show(SnapshotIndex latest) {
        cluster = latest;
        update.request();
    }

    /** Clears the filter, selects only the given program, scrolls to the program, and gives the table the focus. */
    public void select(ProcessKey program) {
        filter.clear();
        toReveal = program;
        choiceChanged();
        table.requestFocus();
    }

    /** Sets the text of the filter. */
    public void filter(String text) {
        filter.setText(text);
    }

    private void choiceChanged() {
        choice++;
        update.request();
    }

    private Supplier<Result> prepare() {
        SnapshotIndex latest = cluster;
        int current = choice;
        if (latest == null) {
            return () -> new Result(ProgramListing.EMPTY, -1, false);
        }
        ProcessFilter words = new ProcessFilter(filter.words());
        Comparator<ProgramEntry> order = columns.order();
        IndexedRows<ProgramEntry> previous = table.rows();
        boolean held = current == shownChoice && table.isHeld();
        return () -> new Result(ProgramListing.of(latest, words, order, previous, held), current, held);
    }

    private void showResult(Result result) {
        if (result.choice() != choice) {
            return;
        }
        if (!result.held() && choice == shownChoice && table.isHeld()) {
            update.request(); // the pointer arrived during the computation
            return;
        }
        shownChoice = choice;
        listing = result.listing();
        table.show(listing.rows());
        if (toReveal != null && !table.reveal(toReveal)) {
            table.getSelectionModel().clearSelection();
        }
        toReveal = null;
        placeholder.setText(
                listing.total() == 0
                        ? "No programs run under Fulcrum. Start one with fulcrum-run."
                        : "No program matches the filter.");
        showSelection();
    }

    private void showSelection() {
        int selected = table.selectedCount();
        count.setText(listing.summary() + (selected > 1 ? "; " + Formats.count(selected) + " selected" : ""));
        actions.update();
        List<ProgramEntry> first = table.selectedRows(1);
        if (selected == 1 && !first.isEmpty() && cluster != null) {
            diagnosis.show(cluster, first.getFirst());
        } else {
            diagnosis.showHint(selected);
        }
    }
}
