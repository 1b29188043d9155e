package org.fulcrum.views.map;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javafx.scene.Scene;
import javafx.scene.control.MenuItem;
import javafx.scene.input.KeyCode;
import javafx.scene.input.KeyCodeCombination;
import javafx.scene.input.KeyCombination;
import javafx.scene.input.KeyEvent;
import javafx.scene.input.MouseButton;
import javafx.scene.input.MouseEvent;
import javafx.scene.layout.Region;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.views.map.cards.Chip;
import org.fulcrum.views.map.cards.NodeControl;
import org.fulcrum.views.map.model.MapCommands;
import org.fulcrum.views.map.model.MapController;
import org.fulcrum.views.map.model.MapModel;

/**
 * Selection, keys and menu of a node's card or tile. Ctrl or Shift and a click, Space and Ctrl+A select several nodes.
 * M opens their maintenance; P, D and C also choose its aim.
 */
final class NodeMenu<C extends Region & NodeControl> extends MapMenu<C> {
    private static final KeyCombination SELECT_ALL = new KeyCodeCombination(KeyCode.A, KeyCombination.SHORTCUT_DOWN);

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
                "M opens the maintenance of the node, Space adds it to the selection, O lets it take programs again, I shows its details");
        control.addEventHandler(MouseEvent.MOUSE_PRESSED, event -> pressed(control, event));
        control.addEventHandler(KeyEvent.KEY_PRESSED, event -> {
            if (SELECT_ALL.match(event) && !model.showsPast()) {
                model.nodes().selectAll();
                event.consume();
            }
        });
    }

    /** A press on a chip also reaches its card, but then the focus and the selection stay with the chip. */
    private void pressed(C control, MouseEvent event) {
        Scene scene = control.getScene();
        if (scene == null || scene.getFocusOwner() instanceof Chip chip && chip.isPressed()) {
            return;
        }
        control.requestFocus();
        if (event.getButton() != MouseButton.PRIMARY || model.showsPast()) {
            return;
        }
        if (event.isShiftDown()) {
            model.nodes().extendTo(control.name());
        } else if (event.isShortcutDown()) {
            model.nodes().addClicked(control.name());
        } else {
            model.nodes().beginAt(control.name());
        }
    }

    @Override
    boolean hasMenu(C control) {
        return !model.showsPast() && model.card(control.name()).isPresent();
    }

    @Override
    boolean runCommand(C control, KeyCode key) {
        String node = control.name();
        if (model.otherSite(node).isPresent()
                || model.card(node).filter(card -> !card.isAbsent()).isEmpty()) {
            return super.runCommand(control, key);
        }
        switch (key) {
            case SPACE -> model.nodes().toggle(node);
            case P -> commands.nodes().prepareSwitchOff(node);
            case D -> commands.nodes().drain(node);
            case C -> commands.nodes().cordon(node);
            default -> {
                return super.runCommand(control, key);
            }
        }
        return true;
    }

    @Override
    List<MenuItem> items(C control) {
        String node = control.name();
        List<MenuItem> items = new ArrayList<>();
        model.card(node).ifPresent(card -> {
            Optional<String> site = model.otherSite(node);
            if (site.isPresent()) {
                items.add(otherSiteItem(node, site.get()));
            } else if (!card.isAbsent()) {
                items.addAll(orders(
                        model.access().refusalForNodes(),
                        nodeOrders(node, card.node().availability())));
            }
            items.add(item(
                    "node-details",
                    "Show details",
                    KeyCode.I,
                    () -> commands.showNode().accept(node)));
            if (card.loss().isPresent() || card.off().isPresent()) {
                items.addAll(orders(
                        model.access().refusalForNodes(),
                        List.of(item(
                                "node-dismiss",
                                card.loss().isPresent() ? "Dismiss its outage" : "Forget it: it will not return",
                                KeyCode.X,
                                () -> controller.dismiss(node)))));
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
        List<String> group = model.nodes().groupOf(node);
        MenuItem open = item(
                "node-open",
                "Take programs again",
                KeyCode.O,
                () -> commands.nodes().acceptProcesses(node));
        open.setDisable(availability.isOpen());
        return List.of(
                item(
                        "node-maintain",
                        group.size() == 1 ? "Maintenance…" : "Reboot " + group.size() + " nodes…",
                        KeyCode.M,
                        () -> commands.nodes().maintain(group)),
                open);
    }
}
