package org.fulcrum.views.policy;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javafx.geometry.Insets;
import javafx.scene.control.Label;
import javafx.scene.control.RadioButton;
import javafx.scene.input.KeyEvent;
import javafx.scene.layout.VBox;
import org.fulcrum.views.kit.Controls;

/**
 * List of radio buttons for the values of one policy setting. A line below each button explains its value.
 *
 * <p>The buttons are not in a toggle group, because each press of an arrow key would then change the policy of the
 * cluster. Here the arrow keys only move the keyboard focus, and Space selects a value. The marked button always shows
 * the current policy, not the button that was pressed last.
 */
final class ChoiceList extends VBox {
    private static final double INDENT = 22;

    private final Map<String, RadioButton> buttons = new LinkedHashMap<>();

    /**
     * Creates a list without a marked value.
     *
     * @param description sentence that explains the setting
     * @param setting name of the policy setting
     * @param onChoice called with the value whose button was pressed
     */
    ChoiceList(
            String title,
            String description,
            String setting,
            List<PolicyChoice> choices,
            Consumer<PolicyChoice> onChoice) {
        super(12);
        getStyleClass().add("choice-list");
        Label heading = Controls.label("section-title", title);
        Label about = Controls.label("caption", description);
        about.setWrapText(true);
        getChildren().addAll(heading, about);
        addEventFilter(KeyEvent.KEY_PRESSED, this::moveFocus);
        choices.forEach(choice -> add(setting, choice, onChoice));
    }

    private void add(String setting, PolicyChoice choice, Consumer<PolicyChoice> onChoice) {
        RadioButton button = new RadioButton(choice.name());
        button.setId(setting + "-" + choice.value());
        button.setAccessibleHelp(choice.effect());
        button.setOnAction(event -> onChoice.accept(choice));
        Label meaning = Controls.label("caption", choice.effect());
        meaning.setWrapText(true);
        meaning.setPadding(new Insets(0, 0, 0, INDENT));
        buttons.put(choice.value(), button);
        getChildren().add(new VBox(3, button, meaning));
    }

    private void moveFocus(KeyEvent event) {
        int step = switch (event.getCode()) {
            case UP -> -1;
            case DOWN -> 1;
            default -> 0;
        };
        List<RadioButton> all = List.copyOf(buttons.values());
        int at = all.indexOf(event.getTarget());
        if (step != 0 && at >= 0) {
            all.get(Math.clamp(at + step, 0, all.size() - 1)).requestFocus();
            event.consume();
        }
    }

    /** Marks the current value of the setting. */
    void mark(String value) {
        buttons.forEach((choice, button) -> button.setSelected(choice.equals(value)));
    }
}
