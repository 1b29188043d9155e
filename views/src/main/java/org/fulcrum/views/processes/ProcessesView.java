package org.fulcrum.views.processes;

import java.time.ZoneId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import javafx.geometry.Pos;
import javafx.scene.control.CheckBox;
import javafx.scene.control.Label;
import javafx.scene.control.SelectionMode;
import javafx.scene.input.KeyCode;
import javafx.scene.input.KeyEvent;
import javafx.scene.input.MouseButton;
import javafx.scene.input.MouseEvent;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.Screen;
import org.fulcrum.views.kit.data.BackgroundUpdate;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.HomePalette;
import org.fulcrum.views.kit.data.JobCommands;
import org.fulcrum.views.kit.data.JobEntry;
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
    private static final double TRIANGLE_WIDTH = 28;
    private static final String HELP = "Right and Left open and close a job. Drag rows to move them.";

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
    private final CheckBox ended = new CheckBox("Ended jobs");
    private final Label help = Controls.label("caption");
    private JobTree tree = JobTree.CLOSED;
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
            JobCommands jobs,
            Notice.Board notices,
            HomePalette palette,
            ZoneId zone,
            Executor fxThread,
            Executor background) {
        super(10);
        getStyleClass().add("programs-view");
        columns = new ProgramColumns(table, palette, () -> Optional.ofNullable(cluster), zone);
        table.getSelectionModel().setSelectionMode(SelectionMode.MULTIPLE);
        actions = new ActionBar(table, commands, jobs, new TermsController(operator, notices, fxThread));
        diagnosis = new DiagnosisPanel(commands, jobs);
        update = new BackgroundUpdate<>(fxThread, background, this::prepare, this::showResult);
        layOut();
        table.onSelection(this::showSelection);
        table.addEventFilter(KeyEvent.KEY_PRESSED, this::openByKey);
        table.addEventHandler(MouseEvent.MOUSE_CLICKED, event -> clicked(event, jobs));
        ended.setOnAction(event -> arrange(new JobTree(tree.openJobs(), ended.isSelected())));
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
        ended.setId("programs-ended");
        ended.setMinWidth(USE_PREF_SIZE);
        help.setId("programs-help");
        getChildren().addAll(top, middle, Controls.row(count, ended, Controls.space(), help));
    }

    private Optional<JobEntry> selectedJob() {
        return table.selectedRows(1).stream().findFirst().flatMap(ProgramEntry::job);
    }

    private void openByKey(KeyEvent event) {
        if (event.getCode() == KeyCode.LEFT || event.getCode() == KeyCode.RIGHT) {
            selectedJob().ifPresent(job -> arrange(tree.with(job.id(), event.getCode() == KeyCode.RIGHT)));
            event.consume();
        }
    }

    /** A click on the triangle opens or closes a job. A double click elsewhere shows its page. */
    private void clicked(MouseEvent event, JobCommands jobs) {
        if (event.getButton() != MouseButton.PRIMARY || !event.isStillSincePress() || !table.isRow(event.getTarget())) {
            return;
        }
        if (event.getX() < TRIANGLE_WIDTH) {
            selectedJob()
                    .ifPresent(
                            job -> arrange(tree.with(job.id(), !tree.openJobs().contains(job.id()))));
        } else if (event.getClickCount() == 2) {
            selectedJob().ifPresent(job -> jobs.showJob(job.id()));
        }
    }

    private void arrange(JobTree next) {
        tree = next;
        choiceChanged();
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
        tree = Optional.ofNullable(cluster)
                .flatMap(latest -> latest.jobs().groupOf(program).map(latest.jobs()::whole))
                .map(job -> tree.with(job.id(), true))
                .orElse(tree);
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
        JobTree jobs = tree;
        return () -> new Result(ProgramListing.of(latest, jobs, words, order, previous, held), current, held);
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
        help.setText(actions.update(cluster == null ? Access.UNKNOWN : cluster.access())
                .map(cause -> "An order " + cause)
                .orElse(HELP));
        List<ProgramEntry> first = table.selectedRows(1);
        if (selected == 1 && !first.isEmpty() && cluster != null) {
            diagnosis.show(cluster, first.getFirst());
        } else {
            diagnosis.showHint(selected);
        }
    }
}
