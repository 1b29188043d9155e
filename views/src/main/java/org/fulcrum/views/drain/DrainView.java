package org.fulcrum.views.drain;

import java.time.ZoneId;
import javafx.geometry.Pos;
import javafx.scene.control.Button;
import javafx.scene.control.Label;
import javafx.scene.control.TextField;
import javafx.scene.layout.HBox;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.views.kit.AvailabilityBadge;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.SwitchOffLabel;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.plan.PlanView;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/**
 * Drain pane of one node. Shows the programs that would leave, a field for the reason, the progress, and buttons to
 * start or stop the drain.
 */
public final class DrainView extends PlanView {

    private final DrainModel model;
    private final DrainController controller;
    private final AvailabilityBadge badge = new AvailabilityBadge();
    private final Label stateDescription = Controls.paragraph("drain-word", "caption");
    private final SwitchOffLabel switchOff = new SwitchOffLabel("drain-switch-off");
    private final ProgramTable programs = new ProgramTable();
    private final BlockedProgramList blockedPrograms = new BlockedProgramList();
    private final Label reasonLabel = new Label("Reason");
    private final TextField reason = reasonField(NodeAvailability.MAX_REASON_CHARS);
    private final HBox reasonRow = new HBox(12, reasonLabel, reason);
    private final Button refreshButton =
            Controls.iconButton("drain-again", new FontIcon(Feather.REFRESH_CW), "Ask for the plan again");

    /** Creates a pane that shows the model and sends user actions to the controller. */
    public DrainView(DrainModel model, DrainController controller) {
        super("drain", model, controller);
        this.model = model;
        this.controller = controller;
        prepareReason();
        prepareButtons();
        layOut(
                WIDE,
                header(badge),
                stateDescription,
                headline,
                switchOff,
                note,
                progress,
                programs,
                blockedPrograms,
                reasonRow,
                error,
                buttons(refreshButton));
        Controls.collapseWhenHidden(stateDescription, programs, reasonRow, refreshButton);
    }

    private void prepareReason() {
        reasonLabel.setLabelFor(reason);

        reasonRow.setAlignment(Pos.CENTER_LEFT);
    }

    private void prepareButtons() {
        refreshButton.setOnAction(event -> controller.requestPlan());
        revert.setId("drain-open");
        revert.setOnAction(event -> controller.acceptProcesses());
        confirm.setOnAction(event -> controller.confirm(reason.getText()));
    }

    @Override
    protected void reset() {
        reason.clear();
    }

    @Override
    protected void takeFocus() {
        (model.stage().asksForReason() ? reason : close).requestFocus();
    }

    @Override
    protected void render(String node) {
        DrainStage stage = model.stage();
        NodeAvailability availability = model.availability();
        badge.show(stage == DrainStage.DOWN ? NodeAvailability.OPEN : availability, model.isSafeToSwitchOff());
        switchOff.show(model.switchOffText(), model.isSafeToSwitchOff());
        showIfAny(stateDescription, availability.isOpen() ? "" : Formats.order(availability, ZoneId.systemDefault()));
        showState(
                DrainText.title(stage, node),
                DrainText.headline(model, node),
                DrainText.deputies(model, node),
                stage == DrainStage.DRAINING);
        renderPrograms(stage);
        renderButtons(stage, availability);
    }

    private void renderPrograms(DrainStage stage) {
        programs.setVisible(stage == DrainStage.DRAINING
                || stage == DrainStage.PLANNING && !model.rows().isEmpty());
        blockedPrograms.show(model.rows());
        if (stage == DrainStage.DRAINING) {
            programs.show(model.rows(), "Now", "The last programs are leaving.");
        } else {
            programs.show(model.rows(), "Goes to", "");
        }
    }

    private void renderButtons(DrainStage stage, NodeAvailability availability) {
        reasonRow.setVisible(stage.asksForReason());
        refreshButton.setVisible(stage == DrainStage.PLANNING);
        refreshButton.setDisable(model.plan() instanceof PlanRequest.Pending);
        confirm.setText(DrainText.confirmLabel(stage));
        revert.setText(DrainText.acceptLabel(stage));
        showButtons(
                stage.asksForReason(),
                stage != DrainStage.ABSENT && stage != DrainStage.DOWN && !availability.isOpen());
    }
}
