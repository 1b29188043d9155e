package org.fulcrum.views.maintenance;

import atlantafx.base.theme.Styles;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import javafx.scene.Node;
import javafx.scene.control.Label;
import javafx.scene.control.Toggle;
import javafx.scene.control.ToggleButton;
import javafx.scene.control.ToggleGroup;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.views.drain.DrainController;
import org.fulcrum.views.drain.DrainModel;
import org.fulcrum.views.drain.DrainView;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.plan.PlanLayer;

/** The one pane for a maintenance. It asks for the aim, and shows the plan or the progress for that aim below. */
public final class MaintenancePane {
    /** The aims, from the mildest to the most complete. */
    public enum Aim {
        CORDON("Take no new work", "The node takes nothing new. Its jobs and programs stay."),
        DRAIN(
                "Send programs away",
                "Programs run elsewhere, but their jobs keep their home here. The machine must stay on."),
        SWITCH_OFF("Switch off", "Jobs migrate to other nodes, and guests leave. Then you can switch the machine off."),
        REBOOT(
                "Reboot",
                "Each node is emptied, rebooted, checked and opened again. Ctrl and a click on the map select several nodes.");

        private final String label;
        private final String effect;

        Aim(String label, String effect) {
            this.label = label;
            this.effect = effect;
        }
    }

    private static final int NAMED_NODES = 4;

    private final DrainController drains;
    private final MaintenanceController switchOffs;
    private final RebootController reboots;
    private final PlanLayer layer;
    private final Label title = Controls.label("chooser-title");
    private final Label effect = Controls.label("caption");
    private final ToggleGroup aims = new ToggleGroup();
    private Optional<SnapshotIndex> cluster = Optional.empty();
    private List<String> nodes = List.of();

    /** Creates a closed pane. {@code clockMillis} is a monotonic clock. */
    public MaintenancePane(
            Operator operator, Notice.Board notices, ZoneId zone, Executor fxThread, LongSupplier clockMillis) {
        DrainModel drain = new DrainModel();
        MaintenanceModel switchOff = new MaintenanceModel();
        RebootModel reboot = new RebootModel(zone);
        drains = new DrainController(operator, drain, notices, fxThread);
        switchOffs = new MaintenanceController(operator, switchOff, notices, fxThread, clockMillis);
        reboots = new RebootController(operator, reboot, notices, fxThread, clockMillis);
        title.setId("aim-title");
        HBox buttons = new HBox();
        Stream.of(Aim.values()).map(this::button).forEach(buttons.getChildren()::add);
        VBox header = new VBox(8, title, buttons, effect);
        header.getStyleClass().add("aims");
        aims.selectedToggleProperty().subscribe((before, now) -> {
            if (now == null) {
                aims.selectToggle(before);
            } else {
                show((Aim) now.getUserData());
            }
        });
        layer = new PlanLayer(
                List.of(header),
                List.of(
                        new PlanLayer.Plan(drain, drains, () -> new DrainView(drain, drains)),
                        new PlanLayer.Plan(switchOff, switchOffs, () -> new MaintenanceView(switchOff, switchOffs)),
                        new PlanLayer.Plan(reboot, reboots, () -> new RebootView(reboot, reboots))));
    }

    private ToggleButton button(Aim aim) {
        ToggleButton button = new ToggleButton(aim.label);
        button.setId("aim-" + aim.name().toLowerCase(Locale.ROOT).replace('_', '-'));
        button.getStyleClass()
                .add(
                        switch (aim) {
                            case CORDON -> Styles.LEFT_PILL;
                            case DRAIN, SWITCH_OFF -> Styles.CENTER_PILL;
                            case REBOOT -> Styles.RIGHT_PILL;
                        });
        button.setUserData(aim);
        button.setToggleGroup(aims);
        button.setAccessibleHelp(aim.effect);
        button.setPrefWidth(0);
        button.setMaxWidth(Double.MAX_VALUE);
        HBox.setHgrow(button, Priority.ALWAYS);
        return button;
    }

    /** Returns the layer, which belongs on top of the screens. */
    public Node layer() {
        return layer;
    }

    /** Applies a new snapshot. */
    public void apply(SnapshotIndex latest) {
        cluster = Optional.of(latest);
        List.of(drains, switchOffs, reboots).forEach(controller -> controller.apply(latest));
    }

    /** Opens the pane with the aim that fits the nodes' state. Without nodes, shows the latest rolling reboot. */
    public void open(List<String> names) {
        open(
                names,
                names.size() != 1
                        ? Aim.REBOOT
                        : cluster.map(latest -> presentAim(latest, names.getFirst()))
                                .orElse(Aim.SWITCH_OFF));
    }

    static Aim presentAim(SnapshotIndex cluster, String node) {
        if (cluster.rebootStage(node).isPresent()) {
            return Aim.REBOOT;
        }
        NodeAvailability availability =
                cluster.node(node).map(NodeSnapshot::availability).orElse(NodeAvailability.OPEN);
        return availability.isDrainOrdered() && !cluster.jobs().traits(node).drainsJobs() ? Aim.DRAIN : Aim.SWITCH_OFF;
    }

    /** Opens the pane with an aim. */
    public void open(List<String> names, Aim aim) {
        nodes = names;
        aims.getToggles()
                .forEach(toggle ->
                        ((ToggleButton) toggle).setDisable(names.size() != 1 && toggle.getUserData() != Aim.REBOOT));
        Toggle wanted = aims.getToggles().stream()
                .filter(toggle -> toggle.getUserData() == aim)
                .findFirst()
                .orElseThrow();
        if (wanted.isSelected()) {
            show(aim);
        } else {
            wanted.setSelected(true);
        }
    }

    private void show(Aim aim) {
        title.setText(
                nodes.isEmpty()
                        ? "Maintenance"
                        : "Maintenance of "
                                + (nodes.size() > NAMED_NODES
                                        ? Formats.quantity(nodes.size(), "node")
                                        : String.join(", ", nodes)));
        effect.setText(aim.effect);
        switch (aim) {
            case CORDON -> drains.cordon(nodes.getFirst());
            case DRAIN -> drains.drain(nodes.getFirst());
            case SWITCH_OFF -> switchOffs.open(nodes.getFirst());
            case REBOOT -> reboots.open(nodes);
        }
    }

    /** Asks the user, and then stops the rolling reboot after the present nodes. */
    public void stopReboot() {
        reboots.askAndStop();
    }

    /** Orders a node to take programs again. */
    public void acceptProcesses(String node) {
        drains.acceptProcesses(node);
    }
}
