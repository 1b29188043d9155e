package org.fulcrum.views.processes;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import javafx.scene.control.Button;
import javafx.scene.control.Label;
import javafx.scene.control.ProgressBar;
import javafx.scene.control.ScrollPane;
import javafx.scene.layout.HBox;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.JobCommands;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.NodeWords;
import org.fulcrum.views.kit.data.ProgramCommands;
import org.fulcrum.views.kit.data.ProgramEntry;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.jspecify.annotations.Nullable;

/** Side panel that explains why the selected program is slow. Its advice does not change under the pointer. */
final class DiagnosisPanel extends ScrollPane {
    private final ProgramCommands commands;
    private final Label name = Controls.label("diagnosis-name");
    private final Label answer = wrapping("diagnosis-answer");
    private final Button move = new Button();
    private final Bar computing = new Bar("Computing", "computing");
    private final Bar processorWait = new Bar("Waiting for a CPU", "waiting");
    private final Bar homeWait = new Bar("Waiting for the home node", "waiting");
    private final Bar memoryWait = new Bar("Node waiting for memory", "stalled");
    private final VBox bars = new VBox(7, computing, processorWait, homeWait, memoryWait);
    private final Label details = wrapping("caption");
    private final Button page;
    private final Label obstacle = wrapping("screen-warning");
    private Optional<String> job = Optional.empty();
    private @Nullable ProcessKey shown;
    private Optional<String> target = Optional.empty();

    DiagnosisPanel(ProgramCommands commands, JobCommands jobs) {
        page = Controls.button("why-slow-job", "Page of the job", () -> job.ifPresent(jobs::showJob));
        this.commands = commands;
        setId("why-slow");
        getStyleClass().add("diagnosis-panel");
        setFitToWidth(true);
        setHbarPolicy(ScrollBarPolicy.NEVER);
        answer.setId("why-slow-text");
        move.setId("why-slow-move");
        move.getStyleClass().add("accent");
        move.setMnemonicParsing(false);
        move.setOnAction(event -> moveToTarget());
        Controls.collapseWhenHidden(name, move, bars, details, page, obstacle);
        VBox content = new VBox(
                10, Controls.label("caption", "Why is it slow?"), name, answer, obstacle, move, bars, details, page);
        content.getStyleClass().add("diagnosis-content");
        setContent(content);
        showHint(0);
    }

    private static Label wrapping(String styleClass) {
        Label label = Controls.label(styleClass);
        label.setWrapText(true);
        label.setMinHeight(USE_PREF_SIZE);
        return label;
    }

    private void moveToTarget() {
        ProcessKey program = shown;
        if (program != null && target.isPresent()) {
            commands.move(List.of(program), new Destination.Node(target.get()));
            move.setDisable(commands.isMoving(program));
        }
    }

    /** Shows a hint, because no program or several programs are selected. */
    void showHint(int selected) {
        shown = null;
        name.setVisible(false);
        page.setVisible(false);
        obstacle.setVisible(false);
        showOnly(
                selected == 0
                        ? "Select a program to see what it waits for, and where it would run faster."
                        : Formats.count(selected) + " programs are selected. Drag them to a node, or use the buttons"
                                + " above.");
    }

    private void showOnly(String text) {
        answer.setText(text);
        target = Optional.empty();
        move.setVisible(false);
        bars.setVisible(false);
        details.setVisible(false);
    }

    /** Shows the diagnosis of a program. */
    void show(SnapshotIndex cluster, ProgramEntry entry) {
        boolean same = entry.key().equals(shown);
        shown = entry.key();
        name.setVisible(true);
        name.setText(entry.name());
        job = entry.job().or(() -> cluster.jobs().of(entry.key())).map(JobEntry::id);
        page.setVisible(job.isPresent());
        obstacle.setText("Cannot move: " + NodeWords.of(entry.obstacle(cluster)));
        obstacle.setVisible(!entry.obstacle(cluster).isEmpty());
        if (entry.job().isPresent()) {
            JobEntry whole = entry.job().get();
            if (whole.wholeMemberCount() == 1 && !whole.processes().isEmpty()) {
                show(cluster, ProgramEntry.of(whole.processes().getFirst(), cluster));
                name.setText(entry.name());
            } else {
                showOnly(summary(whole));
            }
            return;
        }
        ProcessSnapshot program = entry.running();
        if (entry.unreachable()) {
            showOnly("This program is unreachable, because " + entry.node()
                    + " gives no answer. It may still run; do not start it again yet.");
            return;
        }
        if (program == null) {
            showOnly(
                    entry.lost()
                            ? "This program was lost with " + entry.node() + ". It cannot be moved; start it again."
                            : "This program has ended.");
            return;
        }
        SpeedDiagnosis diagnosis = SpeedDiagnosis.of(cluster, program, same ? target : Optional.empty());
        boolean arrived = target.filter(program.node()::equals).isPresent();
        if (!same || !isHover() || arrived) {
            answer.setText(diagnosis.text());
            target = diagnosis.betterNode().filter(node -> entry.takesOrders());
            move.setVisible(target.isPresent());
            move.setText("Move to " + target.orElse(""));
        }
        move.setDisable(commands.isMoving(entry.key())
                || cluster.access().refusalForProgramsOf(entry.user()).isPresent());
        bars.setVisible(true);
        computing.show(diagnosis.computing());
        processorWait.show(diagnosis.processorWait());
        homeWait.show(diagnosis.homeWait());
        memoryWait.show(diagnosis.memoryWait());
        details.setVisible(true);
        details.setText(details(program));
    }

    private static String summary(JobEntry job) {
        if (job.isStored()) {
            return "The job is stored. Its page lets it resume.";
        }
        return job.hasEnded()
                ? "The job has " + job.state().replaceFirst("^(lost|merged)", "been $1") + "."
                : String.format(
                        Locale.ROOT,
                        "Its %s want %.2f CPUs, and get %.2f. Select a process to see what it waits for.",
                        Formats.quantity(job.wholeMemberCount(), "process", "processes"),
                        job.total().demand(),
                        job.total().cpuPercent() / 100);
    }

    private static String details(ProcessSnapshot program) {
        return "%s, %s, %s home\nClass: %s\n%s"
                .formatted(
                        Formats.quantity(program.threads(), "thread"),
                        Formats.quantity(program.moves(), "move"),
                        Formats.quantity(program.forwardedCalls(), "call"),
                        program.terms().describe(),
                        PlainText.of(program.command()));
    }

    /** A part of the time as a bar, with its name and its percentage. */
    private static final class Bar extends VBox {
        private final Label percent = Controls.label("figure");
        private final ProgressBar bar = new ProgressBar(0);

        Bar(String name, String styleClass) {
            super(3);
            getStyleClass().addAll("time-share", styleClass);
            bar.setMaxWidth(Double.MAX_VALUE);
            bar.setAccessibleText(name);
            percent.setMinWidth(USE_PREF_SIZE);
            getChildren().addAll(new HBox(Controls.label("figure", name), Controls.space(), percent), bar);
        }

        void show(double part) {
            bar.setProgress(part);
            percent.setText(Math.round(100 * part) + " %");
        }
    }
}
