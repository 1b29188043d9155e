package org.fulcrum.views.map;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import javafx.css.PseudoClass;
import javafx.geometry.Point2D;
import javafx.geometry.Pos;
import javafx.scene.Group;
import javafx.scene.control.Hyperlink;
import javafx.scene.control.Label;
import javafx.scene.control.ScrollPane;
import javafx.scene.input.MouseEvent;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.JobCommands;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.NodeWords;
import org.fulcrum.views.kit.table.ListSync;
import org.fulcrum.views.map.cards.JobChip;
import org.fulcrum.views.map.model.MapDrag;
import org.fulcrum.views.map.model.MapModel;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/**
 * The stored jobs, beside the map. A job that is dropped here hibernates. A folded shelf is a narrow strip that still
 * takes drops.
 */
public final class StoredShelf extends VBox {
    private static final int MAX_CHIPS = 32;
    private static final double MAX_HEIGHT_SHARE = 0.3;
    private static final double FOLDED_HEIGHT = 150;
    private static final PseudoClass INVITING = PseudoClass.getPseudoClass("inviting");
    private static final PseudoClass TARGET = PseudoClass.getPseudoClass("target");
    private static final PseudoClass FOLDED = PseudoClass.getPseudoClass("folded");

    private record Row(JobChip chip, Label detail, VBox box) {}

    private final MapModel model;
    private final Function<JobKey, JobChip> newChip;
    private final Map<String, Row> rows = new HashMap<>();
    private final Label title = Controls.label("section-title");
    private final Group turnedTitle = new Group(title);
    private final Label hint = Controls.paragraph("shelf-hint", "caption");
    private final VBox list = new VBox(4);
    private final ScrollPane scroll = new ScrollPane(list);
    private final Hyperlink more = new Hyperlink();
    private boolean isFolded;

    StoredShelf(MapModel model, JobCommands commands, Function<JobKey, JobChip> newChip) {
        super(6);
        this.model = model;
        this.newChip = newChip;
        setId("shelf");
        getStyleClass().add("shelf");
        setVisible(false);
        title.setGraphic(new FontIcon(Feather.ARCHIVE));
        scroll.setFitToWidth(true);
        scroll.setHbarPolicy(ScrollPane.ScrollBarPolicy.NEVER);
        scroll.setFocusTraversable(false);
        list.setOnMousePressed(MouseEvent::consume); // otherwise the scroll pane takes the focus from the chip
        more.setOnAction(event -> commands.showStoredJobs());
        Controls.collapseWhenHidden(this, hint, scroll, more);
        getChildren().addAll(turnedTitle, hint, scroll, more);
    }

    /** Returns whether no job is stored. */
    public boolean isEmpty() {
        return jobs().isEmpty();
    }

    /** Turns the shelf into a narrow strip, or back. */
    public void setFolded(boolean folds) {
        if (folds != isFolded) {
            isFolded = folds;
            render();
        }
    }

    private List<JobEntry> jobs() {
        return model.shown().map(cluster -> cluster.jobs().stored()).orElse(List.of());
    }

    /** Returns whether the dragged job would be dropped on the shelf at a point of the scene. */
    boolean takes(Point2D inScene) {
        return isVisible()
                && getScene() != null
                && isInviting()
                && getLayoutBounds().contains(sceneToLocal(inScene));
    }

    private boolean isInviting() {
        return model.drag().flatMap(MapDrag::job).filter(job -> !job.isStored()).isPresent();
    }

    void render() {
        List<JobEntry> jobs = jobs();
        setVisible(!jobs.isEmpty()
                || model.shown().filter(cluster -> cluster.jobs().canStore()).isPresent());
        title.setText("Stored jobs" + (jobs.isEmpty() ? "" : " (" + Formats.count(jobs.size()) + ")"));
        title.setRotate(isFolded ? -90 : 0);
        setAlignment(isFolded ? Pos.CENTER : Pos.TOP_LEFT);
        setMinHeight(isFolded ? FOLDED_HEIGHT : USE_PREF_SIZE);
        hint.setText(jobs.isEmpty() ? "Drag a job here to hibernate it." : "Drag a job onto a node to resume it.");
        hint.setVisible(!isFolded);
        scroll.setVisible(!isFolded && !jobs.isEmpty());
        more.setVisible(!isFolded && jobs.size() > MAX_CHIPS);
        more.setText("and " + (jobs.size() - MAX_CHIPS) + " more");
        pseudoClassStateChanged(FOLDED, isFolded);
        pseudoClassStateChanged(INVITING, isInviting());
        pseudoClassStateChanged(TARGET, model.drag().flatMap(MapDrag::over).equals(Optional.of(MoveCost.STORAGE)));
        List<JobEntry> shown = jobs.stream().limit(MAX_CHIPS).toList();
        rows.keySet().retainAll(shown.stream().map(JobEntry::id).collect(Collectors.toSet()));
        ListSync.sync(list.getChildren(), shown.stream().map(this::row).toList());
        double room = getScene() == null ? 0 : getScene().getHeight() * MAX_HEIGHT_SHARE;
        scroll.setPrefHeight(Math.min(room, list.prefHeight(-1) + 4));
    }

    private VBox row(JobEntry job) {
        Row row = rows.computeIfAbsent(job.id(), _ -> {
            JobChip chip = newChip.apply(job.job().key());
            Label detail = Controls.label("caption");
            detail.setTooltip(Controls.tooltip(""));
            Controls.collapseWhenHidden(detail);
            return new Row(chip, detail, new VBox(chip, detail));
        });
        row.chip.show(job, model, true);
        String detail = job.job().obstacle().isEmpty()
                        && job.job().image().orElseThrow().automatic()
                ? "it resumes as soon as a node has room"
                : NodeWords.of(job.job().obstacle());
        row.detail.setText(detail);
        row.detail.getTooltip().setText(detail);
        row.detail.setVisible(!detail.isEmpty());
        return row.box;
    }
}
