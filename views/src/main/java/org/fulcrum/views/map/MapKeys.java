package org.fulcrum.views.map;

import java.util.List;
import javafx.geometry.Side;
import javafx.scene.Node;
import javafx.scene.control.ContextMenu;
import javafx.scene.control.MenuItem;
import javafx.scene.control.SeparatorMenuItem;
import javafx.scene.input.KeyCode;
import javafx.scene.input.KeyCodeCombination;
import javafx.scene.input.KeyCombination;
import javafx.scene.input.KeyEvent;
import javafx.scene.input.MouseButton;
import javafx.scene.input.MouseEvent;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.views.map.cards.CardPool;
import org.fulcrum.views.map.cards.NodeCard;
import org.fulcrum.views.map.cards.ProcessChip;
import org.fulcrum.views.map.model.MapCommands;
import org.fulcrum.views.map.model.MapModel;
import org.fulcrum.views.map.model.MoveSender;
import org.jspecify.annotations.Nullable;

/**
 * Selection, keys and context menu of the chips. Ctrl, Shift or Space select several chips, and a command on one of
 * them applies to all. The arrow keys move the keyboard focus. M and Enter open the list of nodes. H and Delete send
 * programs home, and B moves them to the best node. Ctrl+Z undoes the latest order.
 */
final class MapKeys {
    private static final KeyCombination UNDO = new KeyCodeCombination(KeyCode.Z, KeyCombination.SHORTCUT_DOWN);

    private final MapModel model;
    private final MoveSender moves;
    private final MapCommands commands;
    private final CardPool pool;
    private final ContextMenu menu = new ContextMenu();
    private @Nullable ProcessKey anchor;

    MapKeys(Node map, MapModel model, MoveSender moves, MapCommands commands, CardPool pool) {
        this.model = model;
        this.moves = moves;
        this.commands = commands;
        this.pool = pool;
        map.addEventHandler(KeyEvent.KEY_PRESSED, this::handleKey);
    }

    /** Adds selection and context menu to a chip. */
    void addTo(ProcessChip chip) {
        chip.addEventHandler(MouseEvent.MOUSE_PRESSED, event -> pressed(chip.key(), event));
        chip.addEventHandler(MouseEvent.MOUSE_CLICKED, event -> {
            // A press keeps the selection, because a drag may follow.
            if (event.getButton() == MouseButton.PRIMARY
                    && event.isStillSincePress()
                    && !event.isShortcutDown()
                    && !event.isShiftDown()) {
                model.select(List.of(chip.key()));
            }
        });
        chip.setOnContextMenuRequested(event -> {
            event.consume();
            if (model.showsPast()) {
                return;
            }
            fillMenu(model.groupOf(chip.key()));
            if (event.isKeyboardTrigger()) {
                menu.show(chip, Side.BOTTOM, 0, 0);
            } else {
                menu.show(chip, event.getScreenX(), event.getScreenY());
            }
        });
    }

    private void pressed(ProcessKey key, MouseEvent event) {
        List<ProcessKey> all =
                columns().stream().flatMap(List::stream).map(ProcessChip::key).toList();
        int from = anchor == null ? -1 : all.indexOf(anchor);
        int to = all.indexOf(key);
        if (event.isShiftDown() && from >= 0 && to >= 0) {
            model.select(all.subList(Math.min(from, to), Math.max(from, to) + 1));
            return;
        }
        anchor = key;
        if (event.isShortcutDown()) {
            model.toggle(key);
        } else if (!model.isSelected(key)) {
            model.select(List.of(key));
        }
    }

    private void fillMenu(List<ProcessKey> keys) {
        menu.hide();
        String homeText =
                keys.size() == 1 ? "Send home to " + keys.getFirst().home() : "Send " + keys.size() + " programs home";
        MenuItem home = MapMenu.item("chip-home", homeText, KeyCode.H, () -> moves.move(keys, new Destination.Home()));
        home.setDisable(model.processes(keys).stream()
                .allMatch(program -> program.node().equals(program.key().home())));
        MenuItem undo = new MenuItem("Undo the last move");
        undo.setOnAction(event -> moves.undo());
        menu.getItems()
                .setAll(
                        MapMenu.item(
                                "chip-move",
                                "Move to…",
                                KeyCode.M,
                                () -> commands.chooseNode().accept(keys)),
                        MapMenu.item(
                                "chip-best",
                                "Move to the best node",
                                KeyCode.B,
                                () -> moves.move(keys, new Destination.Best())),
                        home,
                        new SeparatorMenuItem(),
                        undo);
    }

    private void handleKey(KeyEvent event) {
        if (UNDO.match(event)) {
            moves.undo();
            event.consume();
        } else if (MapMenu.hasNoModifiers(event)
                && event.getTarget() instanceof ProcessChip chip
                && (moveFocus(chip, event.getCode())
                        || (!model.showsPast() && runCommand(chip.key(), event.getCode())))) {
            event.consume();
        }
    }

    private boolean runCommand(ProcessKey key, KeyCode code) {
        switch (code) {
            case M, ENTER -> commands.chooseNode().accept(model.groupOf(key));
            case H, DELETE -> moves.move(model.groupOf(key), new Destination.Home());
            case B -> moves.move(model.groupOf(key), new Destination.Best());
            case SPACE -> model.toggle(key);
            default -> {
                return false;
            }
        }
        return true;
    }

    private boolean moveFocus(ProcessChip from, KeyCode code) {
        int cards = code == KeyCode.LEFT ? -1 : code == KeyCode.RIGHT ? 1 : 0;
        int rows = code == KeyCode.UP ? -1 : code == KeyCode.DOWN ? 1 : 0;
        List<List<ProcessChip>> columns = code.isArrowKey() ? columns() : List.of();
        for (int c = 0; c < columns.size(); c++) {
            int r = columns.get(c).indexOf(from);
            if (r >= 0) {
                List<ProcessChip> next = columns.get(Math.clamp((long) c + cards, 0, columns.size() - 1));
                next.get(Math.clamp((long) r + rows, 0, next.size() - 1)).requestFocus();
                return true;
            }
        }
        return false;
    }

    /** Returns the chips of each card that has chips, in the order of the map. */
    private List<List<ProcessChip>> columns() {
        return model.cards().stream()
                .flatMap(card -> pool.existing(card.name()).stream())
                .map(NodeCard::chips)
                .filter(chips -> !chips.isEmpty())
                .toList();
    }
}
