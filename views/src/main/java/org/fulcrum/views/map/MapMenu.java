package org.fulcrum.views.map;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javafx.geometry.Side;
import javafx.scene.Node;
import javafx.scene.control.ContextMenu;
import javafx.scene.control.MenuItem;
import javafx.scene.input.ContextMenuEvent;
import javafx.scene.input.KeyCode;
import javafx.scene.input.KeyCodeCombination;
import javafx.scene.input.KeyEvent;
import javafx.scene.layout.Region;

/** Menu of one kind of controls on the map, opened with the mouse, the menu key or Shift+F10. */
abstract class MapMenu<C extends Region> {
    private final ContextMenu menu = new ContextMenu();

    /** Adds the menu and its keys to a control. */
    void addTo(C control) {
        control.setOnContextMenuRequested(event -> showMenu(control, event));
        control.addEventHandler(KeyEvent.KEY_PRESSED, event -> {
            if (control.equals(event.getTarget()) && hasMenu(control) && handleKey(control, event)) {
                event.consume();
            }
        });
    }

    /** Returns whether the menu can be opened for a control. */
    abstract boolean hasMenu(C control);

    /** Returns the menu items for the current state of a control. */
    abstract List<MenuItem> items(C control);

    /** Runs the command of a key. Returns false if the key has no command. */
    boolean runCommand(C control, KeyCode key) {
        Optional<MenuItem> command = items(control).stream()
                .filter(item -> item.getAccelerator() instanceof KeyCodeCombination keys && keys.getCode() == key)
                .findFirst();
        command.filter(item -> !item.isDisable()).ifPresent(MenuItem::fire);
        return command.isPresent();
    }

    /**
     * Returns items that give orders. If the role of the user forbids them, they are disabled, and one more item says
     * why.
     */
    static List<MenuItem> orders(Optional<String> refusal, List<MenuItem> items) {
        if (refusal.isEmpty()) {
            return items;
        }
        MenuItem reason = new MenuItem("This " + refusal.get());
        reason.setId("menu-refusal");
        List<MenuItem> all = Stream.concat(items.stream(), Stream.of(reason)).toList();
        all.forEach(item -> item.setDisable(true));
        return all;
    }

    private void showMenu(C control, ContextMenuEvent event) {
        if (!hasMenu(control)) {
            return;
        }
        if (event.isKeyboardTrigger()) {
            showMenuBelow(control, control);
        } else {
            updateItems(control);
            menu.show(control, event.getScreenX(), event.getScreenY());
        }
        event.consume();
    }

    /** Shows the menu of a control below the given part of the control. */
    final void showMenuBelow(C control, Node part) {
        updateItems(control);
        menu.show(part, Side.BOTTOM, 0, 0);
    }

    private void updateItems(C control) {
        List<MenuItem> items = items(control);
        menu.hide();
        menu.getItems().setAll(items);
    }

    private boolean handleKey(C control, KeyEvent event) {
        if (event.getCode() == KeyCode.CONTEXT_MENU || event.getCode() == KeyCode.F10 && event.isShiftDown()) {
            showMenuBelow(control, control);
            return true;
        }
        return hasNoModifiers(event) && runCommand(control, event.getCode());
    }

    /** Returns whether a key was pressed without Ctrl, Alt, Meta and Shift. */
    static boolean hasNoModifiers(KeyEvent event) {
        return !event.isControlDown() && !event.isAltDown() && !event.isMetaDown() && !event.isShiftDown();
    }

    /** Creates a menu item that also shows the key of its command. */
    static MenuItem item(String id, String text, KeyCode key, Runnable action) {
        MenuItem item = new MenuItem(text);
        item.setId(id);
        item.setAccelerator(new KeyCodeCombination(key));
        item.setOnAction(event -> action.run());
        return item;
    }
}
