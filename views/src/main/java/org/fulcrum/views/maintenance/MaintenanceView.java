package org.fulcrum.views.maintenance;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import javafx.scene.control.Button;
import javafx.scene.control.CheckBox;
import javafx.scene.control.ComboBox;
import javafx.scene.control.Label;
import javafx.scene.control.TextField;
import javafx.scene.control.Tooltip;
import javafx.scene.layout.HBox;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.views.kit.AvailabilityBadge;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.SwitchOffLabel;
import org.fulcrum.views.kit.data.NodeWords;
import org.fulcrum.views.plan.PlanView;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/**
 * Pane that shows the plan for emptying a node, then the progress, and at last that its machine can be switched off.
 */
public final class MaintenanceView extends PlanView {

    private record Deadline(String label, Duration time) {
        @Override
        public String toString() {
            return label;
        }
    }

    private final MaintenanceModel model;
    private final AvailabilityBadge badge = new AvailabilityBadge();
    private final SwitchOffLabel verdict = new SwitchOffLabel("maintenance-verdict");
    private final Tooltip allWarnings = Controls.tooltip("");
    private final NeedList needs;
    private final RoomOffer offer;
    private final TextField reason = reasonField(NodeAvailability.MAX_REASON_CHARS);
    private final ComboBox<Deadline> deadline = new ComboBox<>();
    private final CheckBox hibernate = new CheckBox("Store jobs without room");
    private final HBox options = Controls.row(new Label("Reason"), reason, new Label("Deadline"), deadline, hibernate);
    private final Button refresh =
            Controls.iconButton("maintenance-again", new FontIcon(Feather.REFRESH_CW), "Ask for the plan again");

    /** Creates a pane that shows the model and sends user actions to the controller. */
    public MaintenanceView(MaintenanceModel model, MaintenanceController controller) {
        super("maintenance", model, controller);
        this.model = model;
        needs = new NeedList(model, controller);
        offer = new RoomOffer("maintenance", controller::storeJobs);
        prepareOptions();
        note.setTooltip(allWarnings);
        confirm.setText("Empty the node");
        confirm.setOnAction(event ->
                controller.confirm(reason.getText(), deadline.getValue().time()));

        hibernate.setOnAction(event -> controller.chooseHibernation(hibernate.isSelected()));
        revert.setId("maintenance-open");
        revert.setOnAction(event -> controller.reopen());
        refresh.setOnAction(event -> controller.requestPlan());
        layOut(WIDE, header(badge), verdict, headline, progress, needs, note, offer, options, error, buttons(refresh));
        Controls.collapseWhenHidden(needs, options, refresh);
    }

    private void prepareOptions() {
        hibernate.setId("maintenance-hibernate");
        hibernate.setMinWidth(USE_PREF_SIZE);
        hibernate.setTooltip(
                Controls.tooltip("Jobs for which no node has room hibernate, and resume as soon as there is room"));
        deadline.setId("maintenance-deadline");
        deadline.setAccessibleText("deadline");
        deadline.setTooltip(Controls.tooltip(
                "Before a deadline, the jobs that have computed most leave first, and pauses may be longer"));
        deadline.getItems().add(new Deadline("none", Duration.ZERO));
        IntStream.of(1, 2, 5, 10, 30, 60)
                .forEach(minutes ->
                        deadline.getItems().add(new Deadline("in " + minutes + " min", Duration.ofMinutes(minutes))));
        deadline.getSelectionModel().selectFirst();
    }

    @Override
    protected void reset() {
        reason.clear();
        deadline.getSelectionModel().selectFirst();
    }

    @Override
    protected void render(String node) {
        MaintenanceModel.Stage stage = model.stage();
        boolean isPlanning = stage == MaintenanceModel.Stage.PLANNING;
        List<NeedRow> rows = model.rows();
        NodeAvailability availability =
                model.node().map(NodeSnapshot::availability).orElse(NodeAvailability.OPEN);
        badge.show(availability, stage == MaintenanceModel.Stage.READY);
        verdict.show(
                MaintenanceText.verdict(model, node, rows),
                stage == MaintenanceModel.Stage.READY || isPlanning && MaintenanceText.openObstacles(model, rows) == 0);
        showState(
                "Prepare " + node + " for switching off",
                MaintenanceText.headline(model, node, rows),
                MaintenanceText.warnings(model.warnings()),
                stage == MaintenanceModel.Stage.EMPTYING);
        allWarnings.setText(String.join("\n", NodeWords.condensed(model.warnings())));
        needs.show(rows);
        needs.setVisible(!rows.isEmpty());
        offer.show(model.withoutRoom());
        options.setVisible(isPlanning);
        hibernate.setSelected(model.hibernates());
        refresh.setVisible(isPlanning);
        revert.setText(stage == MaintenanceModel.Stage.EMPTYING ? "Stop emptying" : "Take programs again");
        showButtons(isPlanning, !availability.isOpen());
    }
}
