package org.fulcrum.views.plan;

import javafx.scene.Node;
import javafx.scene.control.Button;
import javafx.scene.control.Label;
import javafx.scene.control.ProgressBar;
import javafx.scene.control.TextField;
import javafx.scene.control.TextFormatter;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.Region;
import javafx.scene.layout.VBox;
import org.fulcrum.views.kit.AgeLabel;
import org.fulcrum.views.kit.Controls;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/**
 * Plan pane of one node or site. Has the controls that all plan panes share. A subclass creates its own controls,
 * arranges all of them with {@link #layOut}, and updates them in {@link #render(String)}.
 */
public abstract class PlanView extends VBox {
    private final String id;
    private final PlanModel model;
    private final PlanController controller;
    private final Label title;
    private final AgeLabel age = new AgeLabel();
    private double heightLimit = Double.MAX_VALUE;

    /** Width of the panes for a maintenance, in pixels. */
    protected static final double WIDE = 820;

    /** One sentence about the state of the node or site. */
    protected final Label headline;

    /** Additional explanation. */
    protected final Label note;

    /** Progress of the order. */
    protected final ProgressBar progress = new ProgressBar();

    /** Cause of the latest failure. */
    protected final Label error;

    /** Button that closes the pane. */
    protected final Button close = new Button();

    /** Button that sends the order. */
    protected final Button confirm = new Button();

    /** Button that sends the opposite order. */
    protected final Button revert = new Button();

    /**
     * Creates a pane without controls.
     *
     * @param id first part of the IDs of all controls, for stylesheets and tests
     */
    protected PlanView(String id, PlanModel model, PlanController controller) {
        super(12);
        this.id = id;
        this.model = model;
        this.controller = controller;
        title = Controls.paragraph(id + "-title", "chooser-title");
        headline = Controls.paragraph(id + "-headline", id + "-headline");
        note = Controls.paragraph(id + "-note", "caption");
        error = Controls.paragraph(id + "-error", "error-text");
    }

    /** Arranges the controls of the pane from top to bottom. */
    protected final void layOut(double width, Node... parts) {
        getStyleClass().add(id + "-view");
        setId(id + "-view");
        setMaxSize(width, Region.USE_PREF_SIZE);
        setPrefWidth(width);
        progress.setId(id + "-progress");
        progress.setMaxWidth(Double.MAX_VALUE);
        error.setGraphic(new FontIcon(Feather.ALERT_TRIANGLE));

        getChildren().addAll(parts);
        Controls.collapseWhenHidden(age, note, progress, error, revert, confirm);
    }

    /** Limits the height, so that the buttons stay visible in a small window. A table in the pane shrinks instead. */
    final void limitHeight(double limit) {
        heightLimit = limit;
        requestLayout();
    }

    @Override
    protected final double computePrefHeight(double width) {
        double fixedWidth = getPrefWidth();
        return Math.max(super.computeMinHeight(fixedWidth), Math.min(heightLimit, super.computePrefHeight(fixedWidth)));
    }

    /** Creates the first row: the title, a badge, and the age of the information. */
    protected final HBox header(Label badge) {
        return Controls.row(title, badge, Controls.space(), age);
    }

    /** Creates the last row: the given controls on the left, and the common buttons on the right. */
    protected final HBox buttons(Node... left) {
        close.setId(id + "-close");
        close.setOnAction(event -> controller.close());
        confirm.setId(id + "-confirm");
        confirm.getStyleClass().add("accent");
        HBox buttons = Controls.row(left);
        buttons.getChildren().addAll(Controls.space(), revert, close, confirm);
        return buttons;
    }

    /** Clears the fields, because the pane was opened. */
    protected void reset() {}

    /** Takes the keyboard focus after the pane was opened, and whenever the focused control has vanished. */
    protected void takeFocus() {
        close.requestFocus();
    }

    /** Updates the pane from the model. */
    public final void render() {
        model.subject().ifPresent(this::render);
    }

    /** Updates the pane for the given node or site. */
    protected abstract void render(String subject);

    /**
     * Updates the texts and the progress.
     *
     * @param inProgress whether an order is being carried out, so that the pane shows the progress
     */
    protected final void showState(String newTitle, String newHeadline, String newNote, boolean inProgress) {
        title.setText(newTitle);
        age.setVisible(model.ageMillis().isPresent());
        age.show(model.ageMillis().orElse(0L));
        headline.setText(newHeadline);
        showIfAny(note, newNote);
        showIfAny(error, model.refusal().map(cause -> "An order " + cause + ".").orElse(model.error()));
        progress.setVisible(inProgress);
        progress.setProgress(model.progress().fraction());
    }

    /** Shows a text. Hides the label if the text is empty. */
    protected static void showIfAny(Label label, String text) {
        label.setText(text);
        label.setVisible(!text.isEmpty());
    }

    /** Updates the buttons, depending on which orders are possible now. */
    protected final void showButtons(boolean canConfirm, boolean canRevert) {
        confirm.setVisible(canConfirm);
        confirm.setDisable(model.orderPending() || model.refusal().isPresent());
        revert.setVisible(canRevert);
        revert.setDisable(confirm.isDisable());
        close.setText(canConfirm ? "Cancel" : "Close");
    }

    /** Creates a field for the reason of an order. Enter presses the button that sends the order. */
    protected final TextField reasonField(int maxChars) {
        TextField field = new TextField();
        field.setId(id + "-reason");
        field.setPromptText("for example: new memory");
        field.setAccessibleText("reason");
        field.setTextFormatter(
                new TextFormatter<>(change -> change.getControlNewText().length() <= maxChars ? change : null));
        field.setOnAction(event -> confirm.fire());
        HBox.setHgrow(field, Priority.ALWAYS);
        return field;
    }
}
