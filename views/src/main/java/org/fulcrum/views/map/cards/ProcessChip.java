package org.fulcrum.views.map.cards;

import java.util.List;
import java.util.Optional;
import javafx.css.PseudoClass;
import javafx.geometry.Pos;
import javafx.scene.AccessibleRole;
import javafx.scene.control.Label;
import javafx.scene.control.ProgressBar;
import javafx.scene.control.Tooltip;
import javafx.scene.input.MouseEvent;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.Region;
import javafx.scene.layout.StackPane;
import javafx.util.Duration;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.HomeBadge;
import org.fulcrum.views.kit.MoveProgress;
import org.fulcrum.views.kit.ResidencyIcon;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.HomePalette;
import org.fulcrum.views.map.model.ProcessText;
import org.jspecify.annotations.Nullable;

/**
 * Chip of one process on the map. Shows the home node, residency, command, process ID and CPU usage. During a move, the
 * progress replaces process ID and CPU usage.
 */
public final class ProcessChip extends StackPane {
    /** Height of a chip, in pixels. */
    static final double HEIGHT = 28;

    private static final PseudoClass SELECTED = PseudoClass.getPseudoClass("selected");
    private static final PseudoClass AWAY = PseudoClass.getPseudoClass("away");

    private static final PseudoClass MOVING = PseudoClass.getPseudoClass("moving");
    private static final PseudoClass LIFTED = PseudoClass.getPseudoClass("lifted");
    private static final Duration TOOLTIP_DELAY = Duration.millis(500);

    private static final double CPU_WIDTH = 42;

    private final ProcessKey key;
    private final HomeBadge home;
    private final ResidencyIcon residency = new ResidencyIcon();
    private final Label command = Controls.label("chip-command");
    private final Label pid = new Label();
    private final Label cpu = new Label();
    private final Label progressText = new Label();
    private final ProgressBar progress = new ProgressBar(0);
    private final Tooltip tooltip = Controls.tooltip("");
    private @Nullable ProcessSnapshot shown;

    public ProcessChip(ProcessKey key, HomePalette palette) {
        this.key = key;
        this.home = new HomeBadge(palette);
        home.show(key.home());
        getStyleClass().addAll("process-chip", palette.styleClass(key.home()));
        setId(id(key));
        setFocusTraversable(true);
        setAccessibleRole(AccessibleRole.BUTTON);
        setAccessibleHelp("M moves the program to a node, H sends it home, Space adds it to the selection");
        List.of(pid, cpu, progressText).forEach(label -> label.getStyleClass().add("chip-note"));
        pid.setText(Integer.toString(key.pid()));
        getChildren().addAll(row(), bar());
        tooltip.setShowDelay(TOOLTIP_DELAY);
        tooltip.setShowDuration(Duration.INDEFINITE);
        tooltip.setOnShowing(event -> updateTooltip());
        Tooltip.install(this, tooltip);
        setMinHeight(HEIGHT);
        setMaxHeight(HEIGHT);
        addEventHandler(MouseEvent.MOUSE_PRESSED, event -> requestFocus());
    }

    /** Returns the ID of a process's chip, for stylesheets and tests. */
    public static String id(ProcessKey key) {
        return "chip-" + key.home() + "-" + key.pid();
    }

    private HBox row() {
        HBox row = new HBox(7, home, residency, command, pid, cpu, progressText);
        row.getStyleClass().add("chip-row");
        row.setAlignment(Pos.CENTER_LEFT);

        column(pid, Region.USE_PREF_SIZE);
        column(cpu, CPU_WIDTH);
        progressText.setMinWidth(Region.USE_PREF_SIZE);
        Controls.collapseWhenHidden(progressText);
        command.setMaxWidth(Double.MAX_VALUE);
        HBox.setHgrow(command, Priority.ALWAYS);
        return row;
    }

    private static void column(Label label, double width) {
        label.setMinWidth(width);
        label.setAlignment(Pos.CENTER_RIGHT);
        Controls.collapseWhenHidden(label);
    }

    private ProgressBar bar() {
        progress.getStyleClass().add("move-progress");
        progress.setMaxWidth(Double.MAX_VALUE);
        progress.setVisible(false);
        StackPane.setAlignment(progress, Pos.BOTTOM_LEFT);
        return progress;
    }

    /** Shows the latest information about the process. */
    void show(ProcessSnapshot process, Optional<Activity> move, boolean ordered) {
        residency.show(process.residency());
        command.setText(ProcessText.command(process));
        cpu.setText(Formats.percent(process.cpuPercent()));
        progressText.setText(ProcessText.progressText(move));
        boolean moving = move.isPresent() || ordered;
        progressText.setVisible(moving);
        pid.setVisible(!moving);
        cpu.setVisible(!moving);
        progress.setVisible(moving);
        // A bar without a value runs an animation, which is wasted on a chip that does not move.
        progress.setProgress(move.map(MoveProgress::fraction).orElse(moving ? -1.0 : 0.0));
        pseudoClassStateChanged(AWAY, process.residency() == Residency.AWAY);

        pseudoClassStateChanged(MOVING, moving);
        shown = process;
        if (tooltip.isShowing()) {
            updateTooltip();
        }
        setAccessibleText(ProcessText.accessible(process, move));
    }

    /** Updates the text of the tooltip. To save work, this is done only while the tooltip is visible. */
    private void updateTooltip() {
        if (shown != null) {
            tooltip.setText(ProcessText.tooltip(shown));
        }
    }

    /** Shows whether the chip belongs to the selection. */
    void showSelected(boolean now) {
        pseudoClassStateChanged(SELECTED, now);
    }

    /** Shows whether the chip is being dragged. */
    void showDragged(boolean now) {
        pseudoClassStateChanged(LIFTED, now);
        if (now) {
            tooltip.hide();
        }
    }

    /** Returns the key of the process. */
    public ProcessKey key() {
        return key;
    }
}
