package org.fulcrum.views.kit.table;

import java.util.Optional;
import java.util.function.Consumer;
import javafx.scene.Node;
import javafx.scene.control.ListView;
import javafx.scene.input.KeyEvent;

/** Lets the keyboard work a list from a text field above the list, and from the list itself. */
public final class ListKeys {
    private ListKeys() {}

    /**
     * Makes the arrow keys within a pane select a row of the list. Enter chooses the row, and Escape closes the pane.
     */
    public static <T> void install(Node pane, ListView<T> list, Consumer<T> onChoice, Runnable onClose) {
        pane.addEventFilter(KeyEvent.KEY_PRESSED, event -> {
            switch (event.getCode()) {
                case UP -> step(list, -1);
                case DOWN -> step(list, 1);
                case ENTER ->
                    Optional.ofNullable(list.getSelectionModel().getSelectedItem())
                            .ifPresent(onChoice);
                case ESCAPE -> onClose.run();
                default -> {
                    return;
                }
            }
            event.consume();
        });
    }

    private static void step(ListView<?> list, int rows) {
        if (!list.getItems().isEmpty()) {
            int row = Math.clamp(
                    (long) list.getSelectionModel().getSelectedIndex() + rows,
                    0,
                    list.getItems().size() - 1);
            list.getSelectionModel().select(row);
            int visibleRows = (int) (list.getHeight() / list.getFixedCellSize());
            list.scrollTo(Math.max(0, row - visibleRows / 2));
        }
    }
}
