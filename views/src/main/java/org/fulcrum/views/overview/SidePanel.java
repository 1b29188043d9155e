package org.fulcrum.views.overview;

import java.util.List;
import javafx.css.PseudoClass;
import javafx.geometry.Bounds;
import javafx.scene.Node;
import javafx.scene.control.Button;
import javafx.scene.control.ContentDisplay;
import javafx.scene.layout.Priority;
import javafx.scene.layout.Region;
import javafx.scene.layout.VBox;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.table.ListSync;
import org.fulcrum.views.map.MapView;
import org.fulcrum.views.map.model.MapModel;
import org.fulcrum.views.tasks.TaskPanel;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/**
 * The panel beside the map: the open job, the tasks, what needs attention, and the stored jobs. While it is empty, it
 * folds into a narrow strip. Only the user changes its width while the pointer is on the map.
 */
final class SidePanel extends VBox {
    private static final double FOLDED_WIDTH = 40;
    private static final double MIN_WIDTH = 300;
    private static final double MAX_WIDTH = 440;
    private static final double SHARE = 0.22;
    private static final double MIN_ATTENTION_HEIGHT = 96;
    private static final PseudoClass ALARMING = PseudoClass.getPseudoClass("alarming");

    private final MapView map;
    private final MapModel model;
    private final TaskPanel tasks;
    private final AttentionList attention;
    private final FontIcon icon = new FontIcon(Feather.CHECK_CIRCLE);
    private final Button unfold = new Button("", icon);
    private final Region space = new Region();
    private Arrangement arranged = new Arrangement(getLayoutBounds(), List.of());
    private double windowWidth;
    private boolean isConnected = true;
    private boolean isFolded = true;
    private boolean isPinned;
    private boolean hadOpenJob;
    private int findings;

    SidePanel(MapView map, MapModel model, TaskPanel tasks, AttentionList attention) {
        this.map = map;
        this.model = model;
        this.tasks = tasks;
        this.attention = attention;
        setId("side-panel");
        getStyleClass().add("side-panel");
        setMinSize(0, 0);
        unfold.setId("side-unfold");
        unfold.getStyleClass().addAll("flat", "side-unfold");
        unfold.setContentDisplay(ContentDisplay.TOP);
        unfold.setMaxWidth(Double.MAX_VALUE);
        unfold.setTooltip(Controls.tooltip(""));
        unfold.setOnAction(event -> pin(true));
        attention.onFold(() -> pin(false));
        // In a full panel, the other lists shrink, so that the first problem stays visible.
        attention.setMinHeight(MIN_ATTENTION_HEIGHT);
        attention.setPrefHeight(MIN_ATTENTION_HEIGHT);
        VBox.setVgrow(attention, Priority.ALWAYS);
        VBox.setVgrow(space, Priority.ALWAYS);
        hoverProperty().subscribe(this::render);
        attention.hoverProperty().subscribe(this::requestLayout);
    }

    /**
     * While the pointer is over the problems, the lists above them keep their heights, so that no row moves away. A
     * list that appears or a new size of the panel ends that.
     */
    @Override
    protected void layoutChildren() {
        Arrangement wanted = new Arrangement(getLayoutBounds(), getManagedChildren());
        if (!attention.isHover() || !arranged.covers(wanted)) {
            super.layoutChildren();
            arranged = wanted;
        }
    }

    private record Arrangement(Bounds bounds, List<Node> lists) {
        boolean covers(Arrangement other) {
            return bounds.equals(other.bounds) && lists.containsAll(other.lists);
        }
    }

    private void pin(boolean pins) {
        isPinned = pins;
        isFolded = !pins;
        render();
        (pins ? attention.foldButton() : unfold).requestFocus();
    }

    void setWindowWidth(double width) {
        windowWidth = width;
        render();
    }

    void showConnected(boolean connected) {
        isConnected = connected;
        attention.showConnected(connected);
        render();
    }

    /** Shows the problems. The caller must then call {@link #render}. */
    void show(Attention.Findings latest) {
        findings = latest.count();
        attention.show(latest);
    }

    /** Folds or unfolds the panel if that is due. */
    void render() {
        boolean hasOpenJob = model.openJob().isPresent();
        boolean isEmpty = findings == 0
                && !hasOpenJob
                && !tasks.isVisible()
                && map.shelf().isEmpty();
        isPinned &= isEmpty;
        if (hasOpenJob && !hadOpenJob) {
            isFolded = false;
        } else if (!model.isHeld() && (isFolded || !isHover())) {
            isFolded = isEmpty && !isPinned;
        }
        hadOpenJob = hasOpenJob;
        String state = findings > 0
                ? Formats.quantity(findings, "thing needs", "things need") + " attention"
                : isConnected ? "Nothing needs attention" : "Unknown without a connection";
        icon.setIconCode(
                findings > 0 ? Feather.ALERT_TRIANGLE : isConnected ? Feather.CHECK_CIRCLE : Feather.HELP_CIRCLE);
        unfold.setText(findings > 0 ? Integer.toString(findings) : "");
        unfold.setAccessibleText(state);
        unfold.getTooltip().setText(state);
        unfold.pseudoClassStateChanged(ALARMING, findings > 0 || !isConnected);
        attention.foldButton().setVisible(isPinned);
        map.shelf().setFolded(isFolded);
        ListSync.sync(
                getChildren(),
                isFolded ? List.of(unfold, space, map.shelf()) : List.of(map.openJob(), tasks, attention, map.shelf()));
        setPrefWidth(isFolded ? FOLDED_WIDTH : openWidth());
    }

    /** Returns the width of the unfolded panel. */
    double openWidth() {
        return Math.clamp(windowWidth * SHARE, MIN_WIDTH, MAX_WIDTH);
    }
}
