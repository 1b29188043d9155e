package org.fulcrum.views.node;

import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import javafx.css.PseudoClass;
import javafx.geometry.Pos;
import javafx.scene.control.Button;
import javafx.scene.control.Label;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.views.kit.AvailabilityBadge;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.SwitchOffLabel;
import org.fulcrum.views.kit.data.NodeCommands;
import org.fulcrum.views.kit.data.SwitchOff;

/** Name and state of a node, with the buttons for its maintenance. */
final class NodeHeader extends VBox {
    private static final PseudoClass NOT_RESPONDING = PseudoClass.getPseudoClass("not-responding");
    private static final PseudoClass LOSS = PseudoClass.getPseudoClass("loss");

    private final Label title = Controls.label("node-title");
    private final AvailabilityBadge badge = new AvailabilityBadge();
    private final Label dead = Controls.label("dead-badge", "dead");
    private final Label facts = Controls.label("caption");
    private final Label state = Controls.label("node-state");
    private final SwitchOffLabel switchOff = new SwitchOffLabel("node-switch-off");
    private final Button maintain = new Button("Maintenance…");
    private final Label refusal = Controls.label("caption");

    private final Button open = new Button();
    private final ZoneId zone;
    private String node = "";

    NodeHeader(NodeCommands commands, ZoneId zone) {
        super(6);
        this.zone = zone;
        title.setId("node-title");
        state.setId("node-state");
        state.setWrapText(true);
        state.setMinHeight(USE_PREF_SIZE);
        prepare(maintain, "node-screen-maintain", () -> commands.maintain(List.of(node)));
        refusal.setId("node-screen-refusal");

        prepare(open, "node-screen-open", () -> commands.acceptProcesses(node));
        Controls.collapseWhenHidden(dead, open, refusal);
        title.setMinWidth(USE_PREF_SIZE);
        dead.setMinWidth(USE_PREF_SIZE);
        HBox first = new HBox(10, title, badge, dead, facts, open, maintain);
        first.setAlignment(Pos.CENTER_LEFT);
        facts.setPrefWidth(0);
        facts.setMaxWidth(Double.MAX_VALUE);
        HBox.setHgrow(facts, Priority.ALWAYS);
        setMinHeight(USE_PREF_SIZE);
        getChildren().addAll(first, state, switchOff, refusal);
    }

    private static void prepare(Button button, String id, Runnable action) {
        button.setId(id);
        button.setMinWidth(USE_PREF_SIZE);
        button.setOnAction(event -> action.run());
    }

    void show(NodeStatus status) {
        node = status.name();
        NodeAvailability availability = status.availability();
        boolean safe = SwitchOff.isSafe(status.cluster(), node);
        title.setText(node);
        badge.show(availability, safe);
        dead.setVisible(status.isDown());
        dead.setText(status.cluster().downWord(node));
        dead.pseudoClassStateChanged(NOT_RESPONDING, status.cluster().isNotResponding(node));
        facts.setText(status.facts());
        state.setText(status.state(zone));
        state.pseudoClassStateChanged(
                LOSS,
                status.cluster()
                        .loss(node)
                        .filter(loss -> !loss.silent() || !loss.programs().isEmpty())
                        .isPresent());
        switchOff.show(status.cluster().off(node).isPresent() ? "" : SwitchOff.text(status.cluster(), node), safe);

        open.setText(availability.state() == NodeAvailability.State.DRAINING ? "Stop draining" : "Take programs again");

        open.setVisible(!availability.isOpen());
        Optional<String> cause = status.cluster().access().refusalForNodes();
        refusal.setText(cause.map(text -> "An order " + text).orElse(""));
        refusal.setVisible(cause.isPresent());
        List.of(maintain, open).forEach(button -> button.setDisable(!status.takesOrders() || cause.isPresent()));
    }
}
