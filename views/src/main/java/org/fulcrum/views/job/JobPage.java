package org.fulcrum.views.job;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import javafx.css.PseudoClass;
import javafx.scene.control.Button;
import javafx.scene.control.Label;
import javafx.scene.layout.Priority;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.job.JobSnapshot;
import org.fulcrum.runtime.api.operator.Archive;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.views.events.EventLog;
import org.fulcrum.views.events.EventText;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.ModalLayer;
import org.fulcrum.views.kit.MoveProgress;
import org.fulcrum.views.kit.SignalMenu;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.JobCommands;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.NodeWords;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.kit.data.ProtectionText;
import org.fulcrum.views.kit.data.RowMark;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.kit.table.IndexedRows;
import org.fulcrum.views.kit.table.SteadyTable;
import org.jspecify.annotations.Nullable;

/** Layer on top of the screens with the page of one job. The page follows the job to a new home, and shows its end. */
public final class JobPage extends ModalLayer {
    private static final double WIDTH = 1_000;
    private static final double MAX_HEIGHT = 760;
    private static final double MARGIN = 16;
    private static final int COMMAND_CHARACTERS = 80;

    private static final PseudoClass AT_RISK = PseudoClass.getPseudoClass("at-risk");

    private record MemberRow(JobSnapshot.Member member, Optional<ProcessSnapshot> figures, boolean isAway) {}

    private final ZoneId zone;
    private final EventLog log;
    private final MpiPane mpi;
    private final Label title = Controls.label("chooser-title");
    private final Label state = Controls.label("job-state");
    private final Label facts = Controls.paragraph("job-facts", "caption");
    private final Label protection = Controls.paragraph("job-protection", "caption");
    private final Label restarts = Controls.paragraph("job-restarts", "screen-warning");
    private final Label obstacle = Controls.paragraph("job-obstacle", "screen-warning");
    private final Label warnings = Controls.paragraph("job-warnings", "screen-warning");
    private final Label noMoves = Controls.label("placeholder-text");
    private final SteadyTable<MemberRow> members = new SteadyTable<>("job-processes", _ -> RowMark.NONE);
    private final SteadyTable<ClusterEvent> moves = new SteadyTable<>("job-moves", EventText::mark);
    private final PartTable parts = new PartTable(this::showPart);
    private final Label membersTitle = Controls.label("section-title");
    private final Label refusal = Controls.label("caption");
    private final Button newHome;
    private final SignalMenu signal;
    private final StorageButtons storage;
    private final Button close = Controls.button("job-close", "Close", this::close);
    private final VBox page = new VBox(8);

    /** The keys that the job's processes have had since the page was opened. */
    private final Set<ProcessKey> keys = new HashSet<>();

    private @Nullable SnapshotIndex cluster;
    private Optional<JobEntry> shown = Optional.empty();

    /** Creates an empty layer. */
    public JobPage(Operator operator, JobCommands commands, Notice.Board notices, Clock clock, Executor fxThread) {
        zone = clock.getZone();
        log = new EventLog(operator.archive(), Archive.EVENT_AGE, clock, fxThread, this::showMoves);
        signal = new SignalMenu(choice -> shown.ifPresent(job -> choice.send(job, operator.jobs(), notices, fxThread)));
        mpi = new MpiPane(operator, clock, fxThread);
        storage = new StorageButtons(commands);
        newHome = Controls.button("job-new-home", "New home…", () -> {
            close();
            shown.ifPresent(job -> commands.chooseHome(job.id()));
        });
    }

    private void layOut() {
        members.setAccessibleText("processes of the job");
        members.setPlaceholder(Controls.label("placeholder-text", "The job has no processes now."));
        members.addNumberColumn("PID", 64, row -> Integer.toString(row.member().pid()));
        members.addNumberColumn(
                "Rank",
                52,
                row -> row.member().rank() < 0
                        ? ""
                        : Integer.toString(row.member().rank()));
        members.addWideColumn(
                "Command", 160, row -> Formats.program(row.member().command(), COMMAND_CHARACTERS));
        members.addColumn(
                "Runs on",
                100,
                row -> row.figures()
                                .map(ProcessSnapshot::node)
                                .orElse(row.member().node())
                        + (row.isAway() ? " (away)" : ""));
        members.addNumberColumn(
                "CPU",
                62,
                row -> row.figures().map(p -> Formats.percent(p.cpuPercent())).orElse(""));
        members.addNumberColumn(
                "Memory",
                78,
                row -> row.figures().map(p -> Formats.bytes(p.residentBytes())).orElse(""));
        moves.setAccessibleText("moves of the job and its processes");
        moves.setPlaceholder(noMoves);
        moves.addColumn("Time", 100, event -> Formats.timeOfDay(event.time().toInstant(), zone));
        moves.addColumn(
                "Of",
                80,
                event -> isOfWholeJob(event)
                        ? (shown.filter(JobEntry::hasParts).isPresent() ? "the part" : "the job")
                        : event.process().map(Object::toString).orElse(""));
        moves.addWideColumn("Move", 260, event -> NodeWords.of(event.detailWithWarnings()));
        moves.addColumn("Asked by", 110, event -> PlainText.of(event.askedBy()));
        for (SteadyTable<?> table : List.of(members, moves)) {
            table.setMinHeight(0);
            table.setPrefHeight(0);
            VBox.setVgrow(table, Priority.ALWAYS);
        }

        state.setId("job-state");
        title.setMinWidth(USE_PREF_SIZE);
        Controls.collapseWhenHidden(protection, restarts, obstacle, warnings, newHome);
        page.setId("job-page");
        page.getStyleClass().add("job-page");
        page.setMaxWidth(WIDTH);
        page.maxHeightProperty()
                .bind(heightProperty().map(height -> Math.min(MAX_HEIGHT, height.doubleValue() - MARGIN)));
        page.prefHeightProperty().bind(page.maxHeightProperty());
        page.getChildren()
                .addAll(
                        Controls.row(title, Controls.space(), state),
                        facts,
                        protection,
                        restarts,
                        obstacle,
                        warnings,
                        parts,
                        mpi,
                        membersTitle,
                        members,
                        Controls.label("section-title", "Moves"),
                        moves,
                        Controls.row(newHome, storage, signal, refusal, Controls.space(), close));
    }

    /** Opens the page of a job. Does nothing if the job is unknown. */
    public void open(String id) {
        shown = Optional.ofNullable(cluster).flatMap(latest -> latest.jobs().job(id));
        keys.clear();
        if (shown.isPresent()) {
            if (page.getChildren().isEmpty()) {
                layOut();
            }
            open(page, close::requestFocus);
            render();
        }
    }

    private void showPart(String id) {
        Optional<JobEntry> part =
                Optional.ofNullable(cluster).flatMap(latest -> latest.jobs().job(id));
        if (part.isPresent() && shown.filter(job -> job.id().equals(id)).isEmpty()) {
            shown = part;
            keys.clear();
            render();
        }
    }

    /** Applies a new snapshot. */
    public void apply(SnapshotIndex latest) {
        cluster = latest;
        if (isVisible()) {
            // During a move, neither home may list the job for a moment.
            shown = shown.map(job -> latest.jobs().job(job.id()).orElse(job));
            render();
        }
    }

    private void render() {
        if (cluster == null || shown.isEmpty()) {
            return;
        }
        JobEntry job = shown.get();
        JobSnapshot report = job.job();
        Optional<String> cause = cluster.access().refusalForProgramsOf(report.user());
        boolean isListed = cluster.jobs().job(job.id()).isPresent();
        title.setText(job.name());
        parts.show(job);
        mpi.show(job, cluster.snapshot());
        membersTitle.setText(job.hasParts() ? "Processes of part " + job.partName() : "Processes");
        newHome.setText(job.hasParts() ? "New home for part " + job.partName() + "…" : "New home…");
        Optional<Activity> move = cluster.snapshot().activities().stream()
                .filter(any -> any.result().isEmpty()
                        && (any.job().equals(Optional.of(job.id()))
                                || any.process().equals(job.total().key())))
                .findFirst();
        state.setText(move.map(MoveProgress::withTarget)
                .orElse(isListed ? cluster.jobs().whole(job).wholeState() : "no node reports this job now"));
        facts.setText("Job %s of %s, %s. Started %s%s.\n%s"
                .formatted(
                        job.wholeId(),
                        PlainText.of(report.user()) + (job.hasParts() ? ", part " + job.partName() : ""),
                        report.image()
                                .map(image -> "stored since " + Formats.time(image.since(), zone)
                                        + (image.automatic() ? " until a node has room" : ""))
                                .orElse("home " + job.home()),
                        Formats.time(report.started(), zone),
                        report.end()
                                .map(end -> ", ended " + Formats.time(end.time(), zone))
                                .orElse(", "
                                        + Formats.bytes(report.image()
                                                .map(JobSnapshot.Image::bytes)
                                                .orElse(job.total().residentBytes()))),
                        PlainText.of(report.command())));
        showProtection(report.checkpoints(), cluster.snapshot().takenAt());
        obstacle.setText((job.isStored() ? "Note: " : "Cannot migrate: ") + NodeWords.of(report.obstacle()));
        obstacle.setVisible(!report.obstacle().isEmpty() && !job.hasEnded());
        warnings.setText("A move may change its result: " + String.join("; ", NodeWords.condensed(report.warnings())));
        warnings.setVisible(!report.warnings().isEmpty() && !job.hasEnded());
        refusal.setText(cause.map(text -> "An order " + text).orElse(""));
        newHome.setDisable(job.hasEnded() || !isListed || cause.isPresent());
        newHome.setVisible(!job.isStored());
        signal.setDisable(newHome.isDisable());
        storage.setDisable(newHome.isDisable());
        storage.show(job, move.isPresent() || job.isMoving());
        showMembers(job, cluster.snapshot());
        log.refreshIfDue();
        showMoves();
    }

    private void showProtection(Optional<JobSnapshot.Checkpoints> checkpoints, Instant now) {
        protection.setVisible(checkpoints.isPresent());
        protection.setText(
                checkpoints.map(known -> ProtectionText.of(known, now)).orElse(""));
        protection.pseudoClassStateChanged(
                AT_RISK, checkpoints.filter(ProtectionText::needsAttention).isPresent());
    }

    private void showMembers(JobEntry job, ClusterSnapshot snapshot) {
        List<MemberRow> rows = new ArrayList<>();
        for (JobSnapshot.Member member : job.job().members()) {
            ProcessKey key = new ProcessKey(job.home(), member.pid());
            Optional<ProcessSnapshot> figures = snapshot.process(key);
            keys.add(key);
            rows.add(new MemberRow(
                    member,
                    figures,
                    !figures.map(ProcessSnapshot::node).orElse(member.node()).equals(job.home())));
        }
        rows.sort(Comparator.comparingInt(row -> row.member().rank()));
        members.show(new IndexedRows<>(rows, row -> row.member().pid()));
    }

    private void showMoves() {
        shown.ifPresent(job -> {
            restarts.setText(ProtectionText.restarts(
                    log.events().stream().filter(this::isOfWholeJob).toList(), zone));
            restarts.setVisible(!restarts.getText().isEmpty());
            noMoves.setText(
                    log.isLoaded()
                            ? "No moves in the last 24 hours."
                            : log.warning().isEmpty() ? "Asking the nodes…" : log.warning());
            moves.show(new IndexedRows<>(
                    log.events().reversed().stream()
                            .filter(event -> isOfWholeJob(event)
                                    || event.process().filter(keys::contains).isPresent()
                                            && event.time()
                                                    .toInstant()
                                                    .isAfter(job.job().started()))
                            .toList(),
                    event -> event));
        });
    }

    private boolean isOfWholeJob(ClusterEvent event) {
        return shown.filter(job -> event.job().equals(job.id())).isPresent();
    }
}
