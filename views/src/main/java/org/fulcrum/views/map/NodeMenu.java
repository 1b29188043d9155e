package org.fulcrum.views.map;

import org.fulcrum.views.kit.NodeCommands;
import java.util.List;
import java.util.Optional;
import javafx.scene.control.MenuItem;
import javafx.scene.input.KeyCode;
import org.fulcrum.runtime.api.NodeAvailability;

/**
 * Menu of a node's card. The D key drains the node, the C key cordons the node, and the O key lets the node take
 * processes again.
 */
final class NodeMenu extends MapMenu<NodeCard> {
    private final MapModel model;
    private final NodeCommands commands;

    NodeMenu(MapModel model, NodeCommands commands) {
        this.model = model;
        this.commands = commands;
    }

    @Override
    void addTo(NodeCard card) {
        super.addTo(card);
        card.setAccessibleHelp("D drains the node, C cordons the node, O lets the node take processes again");
        card.setOnMousePressed(event -> focusCard(card));
    }

    /**
     * Sets the keyboard focus to the pressed card. A press on a chip also reaches the card, but then the focus stays on
     * the chip.
     */
    private static void focusCard(NodeCard card) {
        boolean onChip = card.getScene().getFocusOwner() instanceof ProcessChip chip && chip.isPressed();
        if (!onChip) {
            card.requestFocus();
        }
    }

    @Override
    boolean hasMenu(NodeCard card) {
        return true;
    }

    @Override
    boolean runCommand(NodeCard card, KeyCode key) {
        String node = card.name();
        if (model.otherSite(node).isPresent()) {
            return false;
        }
        boolean open = state(node) == NodeAvailability.State.OPEN;
        switch (key) {
            case D -> commands.drain(node);
            case C -> runIf(open, () -> commands.cordon(node));
            case O -> runIf(!open, () -> commands.acceptProcesses(node));
            default -> {
                return false;
            }
        }
        return true;
    }

    private static void runIf(boolean condition, Runnable action) {
        if (condition) {
            action.run();
        }
    }

    private NodeAvailability.State state(String node) {
        return model.node(node).map(n -> n.availability().state()).orElse(NodeAvailability.State.OPEN);
    }

    /**
     * Creates a disabled menu item for another site's node. Such a node can be cordoned and drained only from its own
     * site.
     */
    private static MenuItem otherSiteItem(String node, String site) {
        MenuItem item = new MenuItem(node + " belongs to site " + site + " and can be drained or cordoned only there");
        item.setId("node-elsewhere");
        item.setDisable(true);
        return item;
    }

    @Override
    List<MenuItem> items(NodeCard card) {
        String node = card.name();
        Optional<String> site = model.otherSite(node);
        return site.isPresent() ? List.of(otherSiteItem(node, site.get())) : items(node, state(node));
    }

    private List<MenuItem> items(String node, NodeAvailability.State state) {
        boolean draining = state == NodeAvailability.State.DRAINING || state == NodeAvailability.State.DRAINED;
        MenuItem cordon = item("node-cordon", "Cordon…", KeyCode.C, () -> commands.cordon(node));
        cordon.setDisable(state != NodeAvailability.State.OPEN);
        MenuItem drain =
                item("node-drain", draining ? "Show the drain…" : "Drain…", KeyCode.D, () -> commands.drain(node));
        MenuItem open = item("node-open", "Take processes again", KeyCode.O, () -> commands.acceptProcesses(node));
        open.setDisable(state == NodeAvailability.State.OPEN);
        return List.of(drain, cordon, open);
    }
}
