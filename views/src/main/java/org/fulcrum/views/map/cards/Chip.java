package org.fulcrum.views.map.cards;

import java.util.Optional;
import java.util.function.Supplier;
import javafx.css.PseudoClass;
import javafx.geometry.Pos;
import javafx.scene.AccessibleRole;
import javafx.scene.Node;
import javafx.scene.control.Button;
import javafx.scene.control.Label;
import javafx.scene.control.ProgressBar;
import javafx.scene.control.Tooltip;
import javafx.scene.input.MouseEvent;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.StackPane;
import javafx.util.Duration;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.MoveProgress;
import org.fulcrum.views.kit.data.BlockedJob;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.NodeWords;
import org.fulcrum.views.map.model.MapModel;
import org.fulcrum.views.map.model.ProcessText;
import org.jspecify.annotations.Nullable;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** A bar on the map that stands for a process or a job. During a move, the progress replaces the figures. */
public abstract sealed class Chip extends StackPane permits ProcessChip, JobChip {
    /** Height of a chip, in pixels. */
    public static final double HEIGHT = 28;

    static final PseudoClass SELECTED = PseudoClass.getPseudoClass("selected");

    private static final PseudoClass MOVING = PseudoClass.getPseudoClass("moving");
    private static final PseudoClass LIFTED = PseudoClass.getPseudoClass("lifted");
    private static final Duration TOOLTIP_DELAY = Duration.millis(500);
    private static final double FIGURE_WIDTH = 42;
    private static final double MIN_TITLE_WIDTH = 90;
    private static final int REASON_CHARACTERS = 32;

    private final Label title = Controls.label("chip-command");
    private final FontIcon obstacleIcon = new FontIcon(Feather.ANCHOR);
    private final Label note = Controls.label("chip-note");
    private final Label figure = Controls.label("chip-note");
    private final ProgressBar progress = new ProgressBar(0);
    private final Tooltip tooltip = Controls.tooltip("");
    private final HBox row = new HBox(7);
    private @Nullable Button cancel;
    private Runnable onCancel = () -> {};
    private Supplier<String> details = () -> "";

    /**
     * What the map knows about the subject of a chip, besides its figures.
     *
     * @param isMoving whether the subject is moving or has been ordered to move
     * @param mayCancel whether the role of the user permits to cancel a move
     * @param showsMemory whether the node lacks memory, so that the size matters more than the processor time
     * @param obstacle why the subject cannot move; may be empty
     * @param progress the step of the move in a few words
     */
    public record State(
            Optional<Activity> move,
            boolean isMoving,
            boolean mayCancel,
            boolean showsMemory,
            String obstacle,
            String progress) {
        /** Returns the state of a job. */
        static State of(MapModel model, JobEntry job, boolean showsMemory) {
            Optional<Activity> move = model.activeMoves().move(job).filter(_ -> !model.showsPast());
            String progress = job.job()
                    .waiting()
                    .map(wait ->
                            "waits for Slurm: " + PlainText.shortened(PlainText.of(wait.reason()), REASON_CHARACTERS))
                    .filter(_ -> move.isEmpty())
                    .orElse(move.isEmpty() && job.isMoving() ? "moving" : ProcessText.progressText(move));
            return new State(
                    move,
                    !model.showsPast() && model.activeMoves().isMoving(job),
                    model.access().refusalForProgramsOf(job.job().user()).isEmpty()
                            && (!job.isStored() || move.isPresent()),
                    showsMemory,
                    model.shown()
                            .flatMap(cluster -> BlockedJob.ofPart(cluster, job))
                            .map(BlockedJob::text)
                            .orElse(""),
                    progress);
        }

        /** Returns the state of a process. */
        public static State of(MapModel model, ProcessSnapshot program, boolean showsMemory, String obstacle) {
            boolean live = !model.showsPast();
            return new State(
                    live ? model.activeMoves().move(program.key()) : Optional.empty(),
                    live && model.activeMoves().isMoving(program.key()),
                    model.access().refusalForProgramsOf(program.user()).isEmpty(),
                    showsMemory,
                    obstacle,
                    ProcessText.progressText(model.activeMoves().move(program.key())));
        }
    }

    /** Builds the chip, with some icons before the title. */
    final void layOut(String homeStyleClass, Node... front) {
        getStyleClass().addAll("process-chip", homeStyleClass);
        setFocusTraversable(true);
        setAccessibleRole(AccessibleRole.BUTTON);
        setMinHeight(HEIGHT);
        setMaxHeight(HEIGHT);
        addEventHandler(MouseEvent.MOUSE_PRESSED, event -> requestFocus());

        title.setMaxWidth(Double.MAX_VALUE);
        HBox.setHgrow(title, Priority.ALWAYS);
        obstacleIcon.getStyleClass().add("obstacle-icon");
        // The title takes what the note leaves, but a long note cannot push the name out.
        title.setMinWidth(MIN_TITLE_WIDTH);
        title.setPrefWidth(MIN_TITLE_WIDTH);
        figure.setAlignment(Pos.CENTER_RIGHT);
        Controls.collapseWhenHidden(obstacleIcon, figure);
        row.getStyleClass().add("chip-row");
        row.setAlignment(Pos.CENTER_LEFT);
        row.getChildren().addAll(front);
        row.getChildren().addAll(title, obstacleIcon, note, figure);

        progress.getStyleClass().add("move-progress");
        progress.setMaxWidth(Double.MAX_VALUE);
        progress.setMouseTransparent(true);
        StackPane.setAlignment(progress, Pos.BOTTOM_LEFT);
        getChildren().addAll(row, progress);

        tooltip.setShowDelay(TOOLTIP_DELAY);
        tooltip.setShowDuration(Duration.INDEFINITE);
        tooltip.setOnShowing(event -> tooltip.setText(details.get()));
        Tooltip.install(this, tooltip);
    }

    /** Shows the latest information. To save work, {@code facts} is called only while the tooltip is visible. */
    final void show(
            String name, String restingNote, double cpuPercent, long bytes, State state, Supplier<String> facts) {
        title.setText(name);
        note.setText(state.isMoving() ? state.progress() : restingNote);
        figure.setText(state.showsMemory() ? Formats.bytes(bytes) : Formats.percent(cpuPercent));
        figure.setMinWidth(state.showsMemory() || cpuPercent >= 1000 ? USE_PREF_SIZE : FIGURE_WIDTH);
        figure.setVisible(!state.isMoving());
        obstacleIcon.setVisible(!state.obstacle().isEmpty() && !state.isMoving());
        showCancel(state.isMoving() && state.mayCancel());
        progress.setVisible(state.isMoving());
        // A bar without a value runs an animation, which is wasted on a chip that does not move.
        progress.setProgress(state.move().map(MoveProgress::fraction).orElse(state.isMoving() ? -1.0 : 0.0));
        pseudoClassStateChanged(MOVING, state.isMoving());
        details = () -> (state.obstacle().isEmpty() ? "" : "cannot move: " + NodeWords.of(state.obstacle()) + "\n")
                + facts.get();
        if (tooltip.isShowing()) {
            tooltip.setText(details.get());
        }
    }

    /** Replaces the title, and leaves out the figure if the note needs the room. */
    final void fit(String name, boolean hidesFigure) {
        title.setText(name);
        figure.setVisible(!hidesFigure && !progress.isVisible());
    }

    private void showCancel(boolean isWanted) {
        if (isWanted && cancel == null) {
            cancel = Controls.button("cancel-" + getId(), "Cancel", () -> onCancel.run());
            cancel.getStyleClass().add("chip-cancel");
            cancel.setFocusTraversable(false);
            cancel.addEventHandler(MouseEvent.MOUSE_CLICKED, MouseEvent::consume);
            row.getChildren().add(cancel);
        } else if (!isWanted && cancel != null) {
            row.getChildren().remove(cancel);
            cancel = null;
        }
    }

    /** Sets the action of the button that a moving chip has. */
    public final void onCancel(Runnable action) {
        onCancel = action;
    }

    /** Shows whether the chip is being dragged. */
    final void showDragged(boolean now) {
        pseudoClassStateChanged(LIFTED, now);
        if (now) {
            tooltip.hide();
        }
    }
}
