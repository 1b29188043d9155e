package org.fulcrum.views.readiness;

import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javafx.scene.control.Button;
import javafx.scene.control.Label;
import javafx.scene.control.ProgressBar;
import javafx.scene.control.TextArea;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.runtime.api.readiness.Ability;
import org.fulcrum.runtime.api.readiness.ClusterReadiness;
import org.fulcrum.runtime.api.readiness.JobReadiness;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.Screen;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.NodeWords;
import org.fulcrum.views.kit.data.RowMark;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.kit.table.IndexedRows;
import org.fulcrum.views.kit.table.SteadyTable;

/** Shows the shares, the obstacles by rank, and each job. Begins a survey when it is first shown. */
public final class ReadinessView extends VBox implements Screen {
    private static final int DETAIL_LINES = 4;

    private final ReadinessModel model;
    private final ZoneId zone;
    private final Label status = Controls.label("caption");
    private final Button again = Controls.button("readiness-again", "Survey again", this::survey);
    private final HBox shares = new HBox(28);
    private final SteadyTable<ReadinessModel.Obstacle> obstacles =
            new SteadyTable<>("readiness-obstacles", _ -> RowMark.NONE);
    private final SteadyTable<JobReadiness> jobs = new SteadyTable<>("readiness-jobs", _ -> RowMark.NONE);
    private final TextArea details = new TextArea();
    private Optional<SnapshotIndex> cluster = Optional.empty();
    private Optional<ReadinessModel.Result> shown = Optional.empty();

    /** Creates the screen. */
    public ReadinessView(Operator operator, ZoneId zone, Executor fxThread, Executor background) {
        super(8);
        this.zone = zone;
        model = new ReadinessModel(operator::survey, fxThread, background, this::render);
        getStyleClass().add("readiness-view");
        setMinSize(0, 0);
        status.setId("readiness-status");
        addObstacleColumns();
        addJobColumns();
        for (SteadyTable<?> table : List.of(obstacles, jobs)) {
            table.setMinHeight(0);
            table.setPrefHeight(0);
            VBox.setVgrow(table, Priority.ALWAYS);
        }
        details.setId("readiness-details");
        details.setAccessibleText("details of the selected row");
        details.setPromptText("Select an obstacle or a job to see its details.");
        details.setEditable(false);
        details.setWrapText(true);
        details.setPrefRowCount(DETAIL_LINES);
        details.setMinHeight(USE_PREF_SIZE);
        getChildren()
                .addAll(
                        Controls.row(
                                Controls.label("chooser-title", "Which jobs could leave their nodes?"),
                                status,
                                Controls.space(),
                                again),
                        shares,
                        obstacles,
                        jobs,
                        details);
    }

    private void addObstacleColumns() {
        obstacles.setAccessibleText("obstacles, first the one that holds the most cores");
        obstacles.setPlaceholder(Controls.label("placeholder-text", "No obstacle is known."));
        obstacles.addWideColumn(
                "Obstacle", 200, row -> PlainText.of(row.ranked().title()));
        obstacles.addNumberColumn("Cores", 56, row -> Formats.count(row.ranked().cores()));
        obstacles.addNumberColumn(
                "Jobs", 50, row -> Formats.count(row.ranked().jobs().size()));
        obstacles.addColumn(
                "Cannot",
                185,
                row -> row.ranked().prevents().stream().map(Ability::word).collect(Collectors.joining(", ")));
        obstacles.addColumn("Nodes", 110, row -> String.join(", ", row.nodes()));
        obstacles.addWideColumn("Remedy", 200, row -> PlainText.of(row.ranked().remedy()));
        obstacles.onSelection(
                () -> obstacles.selectedRows(1).forEach(row -> details.setText(ReadinessModel.details(row))));
    }

    private void addJobColumns() {
        jobs.setAccessibleText("running jobs");
        jobs.setPlaceholder(Controls.label("placeholder-text", "No job is known."));
        jobs.addColumn("Job", 100, job -> PlainText.of(job.id()));
        jobs.addColumn("User", 70, job -> PlainText.of(job.user()));
        jobs.addNumberColumn("Cores", 56, job -> Formats.count(job.cores()));
        for (Ability ability : Ability.values()) {
            String word = ability.word();
            jobs.addColumn(
                    word.substring(0, 1).toUpperCase(Locale.ROOT) + word.substring(1),
                    76,
                    job -> job.of(ability).answer().word());
        }
        jobs.addWideColumn(
                "Cause",
                240,
                job -> Stream.of(Ability.values())
                        .map(job::of)
                        .flatMap(prospect -> Stream.concat(
                                prospect.blockers().stream().map(Reason::text), prospect.notes().stream()))
                        .map(NodeWords::of)
                        .findFirst()
                        .orElse(""));
        jobs.onSelection(() -> jobs.selectedRows(1).forEach(job -> details.setText(ReadinessModel.details(job))));
    }

    @Override
    public void show(SnapshotIndex latest) {
        cluster = Optional.of(latest);
        if (model.result().isEmpty() && !latest.nodes().isEmpty()) {
            survey();
        }
        render();
    }

    private Optional<String> refusal() {
        return cluster.flatMap(latest -> latest.access().refusalForNodes());
    }

    private void survey() {
        cluster.filter(_ -> refusal().isEmpty()).ifPresent(model::survey);
    }

    private void render() {
        status.setText(refusal().map(cause -> "A survey " + cause + ".").orElse(model.status(zone)));
        again.setDisable(refusal().isPresent());
        if (!shown.equals(model.result())) {
            shown = model.result();
            ReadinessModel.Result result = shown.orElseThrow();
            shares.getChildren()
                    .setAll(Stream.of(Ability.values())
                            .map(ability -> box(
                                    ability,
                                    Objects.requireNonNull(result.shares().get(ability))))
                            .toList());
            obstacles.show(
                    new IndexedRows<>(result.obstacles(), row -> row.ranked().title()));
            jobs.show(new IndexedRows<>(result.jobs(), JobReadiness::id));
            details.setText(ReadinessModel.limits(result.survey()));
        }
    }

    private static VBox box(Ability ability, ClusterReadiness.Shares of) {
        Label value = Controls.label(
                "figure-value",
                of.jobs().yes() + " of " + Formats.quantity(of.jobs().total(), "job") + " can "
                        + (ability == Ability.PROTECT ? "be protected" : ability.word()));
        value.setId("readiness-" + ability.word());
        ProgressBar bar = new ProgressBar(
                of.jobs().total() == 0
                        ? 0
                        : (double) of.jobs().yes() / of.jobs().total());
        bar.setMaxWidth(Double.MAX_VALUE);
        Label rest = Controls.label(
                "caption",
                of.cores().percent() + " % of the cores; " + of.nodes().yes() + " of "
                        + Formats.quantity(of.nodes().total(), "whole node")
                        + (of.jobs().unknown() == 0 ? "" : "; " + of.jobs().unknown() + " unknown"));
        VBox box = new VBox(4, value, bar, rest);
        box.setPrefWidth(0);
        box.setMinWidth(0);
        HBox.setHgrow(box, Priority.ALWAYS);
        return box;
    }
}
