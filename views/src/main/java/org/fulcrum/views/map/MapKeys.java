package org.fulcrum.views.map;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
import org.fulcrum.views.kit.data.JobEntry;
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
    private final MapFocus focus;
    private final ContextMenu menu = new ContextMenu();
    private @Nullable ProcessKey anchor;

    MapKeys(Node map, MapModel model, MoveSender moves, MapCommands commands, MapFocus focus) {
        this.model = model;
        this.moves = moves;
        this.commands = commands;
        this.focus = focus;
        map.addEventHandler(KeyEvent.KEY_PRESSED, this::handleKey);
    }

    /** Adds selection and context menu to a chip. */
    void addTo(ProcessChip chip) {
        chip.onCancel(() -> moves.cancel(chip.key()));
        chip.addEventHandler(KeyEvent.KEY_PRESSED, event -> {
            if (MapMenu.hasNoModifiers(event) && !model.showsPast() && runCommand(chip.key(), event.getCode())) {
                event.consume();
            }
        });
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
        List<ProcessKey> all = focus.cards().stream()
                .flatMap(card -> card.chips().stream())
                .filter(ProcessChip.class::isInstance)
                .map(chip -> ((ProcessChip) chip).key())
                .toList();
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
        List<MenuItem> items = new ArrayList<>(List.of(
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
                home));
        Optional<JobEntry> job = model.jobOf(keys.getFirst()).filter(_ -> keys.size() == 1);
        job.ifPresent(own -> items.add(MapMenu.item(
                "chip-job", "Migrate its job…", KeyCode.J, () -> commands.jobs().chooseHome(own.id()))));
        if (keys.stream().anyMatch(model.activeMoves()::isMoving)) {
            items.add(MapMenu.item("chip-cancel", "Cancel the move", KeyCode.C, () -> cancel(keys)));
        }
        menu.getItems().setAll(MapMenu.orders(refusal(keys), items));
        job.ifPresent(own -> menu.getItems()
                .add(MapMenu.item(
                        "chip-page",
                        "Show the page of its job",
                        KeyCode.I,
                        () -> commands.jobs().showJob(own.id()))));
        menu.getItems().addAll(new SeparatorMenuItem(), undo);
    }

    /** Returns why the user may give no order for any of the programs. */
    private Optional<String> refusal(List<ProcessKey> keys) {
        List<Optional<String>> refusals = model.processes(keys).stream()
                .map(program -> model.access().refusalForProgramsOf(program.user()))
                .toList();
        return refusals.isEmpty() || refusals.contains(Optional.<String>empty())
                ? Optional.empty()
                : refusals.getFirst();
    }

    private void cancel(List<ProcessKey> keys) {
        if (refusal(keys).isEmpty()) {
            keys.stream().filter(model.activeMoves()::isMoving).forEach(moves::cancel);
        }
    }

    private void handleKey(KeyEvent event) {
        if (UNDO.match(event)) {
            moves.undo();
            event.consume();
        } else if (MapMenu.hasNoModifiers(event) && focus.move(event.getTarget(), event.getCode())) {
            event.consume();
        }
    }

    private boolean runCommand(ProcessKey key, KeyCode code) {
        switch (code) {
            case M, ENTER -> commands.chooseNode().accept(model.groupOf(key));
            case H, DELETE -> moves.move(model.groupOf(key), new Destination.Home());
            case B -> moves.move(model.groupOf(key), new Destination.Best());
            case C -> cancel(model.groupOf(key));
            case J -> model.jobOf(key).ifPresent(job -> commands.jobs().chooseHome(job.id()));
            case I -> model.jobOf(key).ifPresent(job -> commands.jobs().showJob(job.id()));
            case SPACE -> model.toggle(key);
            default -> {
                return false;
            }
        }
        return true;
    }
}
