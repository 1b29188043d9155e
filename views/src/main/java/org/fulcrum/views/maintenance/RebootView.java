package org.fulcrum.views.maintenance;

import java.util.List;
import javafx.scene.control.Button;
import javafx.scene.control.CheckBox;
import javafx.scene.control.Label;
import javafx.scene.control.Spinner;
import javafx.scene.control.TextField;
import javafx.scene.layout.HBox;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.NodeWords;
import org.fulcrum.views.plan.PlanView;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** Pane that shows the plan of a rolling reboot, and then each node's step and each job's way. */
final class RebootView extends PlanView {
    private static final double SPINNER_WIDTH = 84;

    private final RebootModel model;
    private final Label state = Controls.label("job-state");
    private final Label order = Controls.paragraph("reboot-order", "caption");
    private final Label problems = Controls.paragraph("reboot-problems", "error-text");
    private final RebootList rows = new RebootList();
    private final RoomOffer offer;
    private final TextField reason = reasonField(RebootOrder.MAX_REASON_CHARS);
    private final Spinner<Integer> atOnce = new Spinner<>(1, RebootOrder.MAX_NODES, 1);
    private final CheckBox hibernate = new CheckBox("Store jobs without room");
    private final HBox options = Controls.row(new Label("Reason"), reason, new Label("At once"), atOnce, hibernate);
    private final Button refresh =
            Controls.iconButton("reboot-again", new FontIcon(Feather.REFRESH_CW), "Ask for the plans again");

    RebootView(RebootModel model, RebootController controller) {
        super("reboot", model, controller);
        this.model = model;
        offer = new RoomOffer("reboot", controller::storeJobs);
        state.setId("reboot-state");
        reason.setPromptText("for example: new kernel");
        atOnce.setId("reboot-at-once");
        atOnce.setPrefWidth(SPINNER_WIDTH);
        atOnce.setAccessibleText("max number of nodes that are out of service");
        hibernate.setId("reboot-hibernate");
        hibernate.setMinWidth(USE_PREF_SIZE);
        hibernate.setOnAction(event -> controller.chooseHibernation(hibernate.isSelected()));
        note.setTooltip(Controls.tooltip(""));
        confirm.setOnAction(event -> controller.confirm(atOnce.getValue(), reason.getText()));
        revert.setId("reboot-stop");
        revert.setText("Stop after the present nodes");
        revert.setOnAction(event -> controller.stop());
        refresh.setOnAction(event -> controller.requestPlans());
        layOut(
                WIDE,
                header(state),
                order,
                headline,
                progress,
                rows,
                note,
                offer,
                problems,
                options,
                error,
                buttons(refresh));
        Controls.collapseWhenHidden(order, problems, options, hibernate, refresh);
    }

    @Override
    protected void reset() {
        reason.clear();
        atOnce.getValueFactory().setValue(1);
        rows.reset();
    }

    @Override
    protected void render(String subject) {
        RebootModel.Stage stage = model.stage();
        boolean isPlanning = stage == RebootModel.Stage.PLANNING;
        List<String> warnings =
                isPlanning ? List.of() : model.withNames(model.reboot().warnings());
        showState(
                "Rolling reboot",
                model.headline(),
                MaintenanceText.warnings(warnings),
                stage == RebootModel.Stage.RUNNING);
        note.getTooltip().setText(String.join("\n", NodeWords.condensed(warnings)));
        state.setText(isPlanning ? "" : model.reboot().state());
        showIfAny(order, model.order());
        showIfAny(problems, isPlanning ? String.join("\n", NodeWords.condensed(model.problems())) : "");
        rows.show(model.rows());
        offer.show(
                model.refusal().isPresent()
                        ? 0
                        : model.withoutRoom().values().stream()
                                .mapToLong(Long::longValue)
                                .sum());
        options.setVisible(isPlanning);
        hibernate.setVisible(model.canStore());
        hibernate.setSelected(model.hibernates());
        refresh.setVisible(isPlanning);
        confirm.setText("Reboot "
                + (model.nodes().size() == 1
                        ? model.nodes().getFirst()
                        : Formats.quantity(model.nodes().size(), "node")));
        showButtons(
                isPlanning,
                stage == RebootModel.Stage.RUNNING && model.reboot().stop().isEmpty());
        confirm.setDisable(confirm.isDisable() || !model.problems().isEmpty());
    }
}
