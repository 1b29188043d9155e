package org.fulcrum.views.map;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javafx.scene.Scene;
import javafx.scene.control.MenuItem;
import javafx.scene.input.KeyCode;
import javafx.scene.input.MouseEvent;
import javafx.scene.layout.Region;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.views.kit.data.NodeCommands;
import org.fulcrum.views.map.cards.Chip;
import org.fulcrum.views.map.cards.NodeControl;
import org.fulcrum.views.map.model.MapCommands;
import org.fulcrum.views.map.model.MapController;
import org.fulcrum.views.map.model.MapModel;

/**
 * Menu of a node's card or tile. The P key prepares it for switching off, the D key drains the node, the C key cordons
 * the node, the O key lets the node take programs again, and the I key opens its screen. The X key dismisses the outage
 * of a node.
 */
final class NodeMenu<C extends Region & NodeControl> extends MapMenu<C> {
    private final MapModel model;
    private final MapController controller;
    private final MapCommands commands;

    NodeMenu(MapModel model, MapController controller, MapCommands commands) {
        this.model = model;
        this.controller = controller;
        this.commands = commands;
    }

    @Override
    void addTo(C control) {
        super.addTo(control);
        control.setAccessibleHelp(
                "P prepares the node for switching off, D drains it, C cordons it, O lets it take programs again, I shows its details");
        control.addEventHandler(MouseEvent.MOUSE_PRESSED, event -> focus(control));
    }

    /** A press on a chip also reaches its card, but then the focus stays on the chip. */
    private static void focus(Region control) {
        Scene scene = control.getScene();
        if (scene != null && !(scene.getFocusOwner() instanceof Chip chip && chip.isPressed())) {
            control.requestFocus();
        }
    }

    @Override
    boolean hasMenu(C control) {
        return !model.showsPast() && model.card(control.name()).isPresent();
    }

    @Override
    List<MenuItem> items(C control) {
        String node = control.name();
        List<MenuItem> items = new ArrayList<>();
        model.card(node).ifPresent(card -> {
            Optional<String> site = model.otherSite(node);
            if (site.isPresent()) {
                items.add(otherSiteItem(node, site.get()));
            } else if (!card.isDown()) {
                items.addAll(orders(
                        model.access().refusalForNodes(),
                        nodeOrders(node, card.node().availability())));
            }
            items.add(item(
                    "node-details",
                    "Show details",
                    KeyCode.I,
                    () -> commands.showNode().accept(node)));
            if (card.loss().isPresent()) {
                items.addAll(orders(
                        model.access().refusalForNodes(),
                        List.of(item(
                                "node-dismiss", "Dismiss its outage", KeyCode.X, () -> controller.dismiss(node)))));
            }
        });
        return items;
    }

    private static MenuItem otherSiteItem(String node, String site) {
        MenuItem item = new MenuItem(node + " belongs to site " + site + " and can be drained or cordoned only there");
        item.setId("node-elsewhere");
        item.setDisable(true);
        return item;
    }

    private List<MenuItem> nodeOrders(String node, NodeAvailability availability) {
        NodeCommands nodes = commands.nodes();
        MenuItem drain = item(
                "node-drain",
                availability.isDrainOrdered() ? "Show the drain…" : "Drain…",
                KeyCode.D,
                () -> nodes.drain(node));
        MenuItem cordon = item("node-cordon", "Cordon…", KeyCode.C, () -> nodes.cordon(node));
        cordon.setDisable(!availability.isOpen());
        MenuItem open = item("node-open", "Take programs again", KeyCode.O, () -> nodes.acceptProcesses(node));
        open.setDisable(availability.isOpen());
        return List.of(
                item("node-prepare", "Prepare for switching off…", KeyCode.P, () -> nodes.prepareSwitchOff(node)),
                drain,
                cordon,
                open);
    }
}
