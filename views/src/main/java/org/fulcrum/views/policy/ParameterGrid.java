package org.fulcrum.views.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import javafx.scene.control.Button;
import javafx.scene.control.Label;
import javafx.scene.control.TextField;
import javafx.scene.input.KeyCode;
import javafx.scene.layout.GridPane;
import org.fulcrum.views.kit.Controls;

/** One text field per {@link PolicyParameter}. Enter proposes the typed value, and Escape discards it. */
final class ParameterGrid extends GridPane {
    private static final double FIELD_WIDTH = 100;

    private record Line(PolicyParameter parameter, TextField field, Button reset) {}

    private final List<Line> lines = new ArrayList<>();
    private final PolicyModel model;

    /** Creates the grid. {@code onChoice} gets the name of the change, and its value. */
    ParameterGrid(PolicyModel model, BiConsumer<String, PolicyChoice> onChoice) {
        super(16, 4);
        this.model = model;
        for (PolicyParameter parameter : PolicyParameter.ALL) {
            String name = parameter.name();
            TextField field = new TextField();
            field.setId("parameter-" + name);
            field.setPrefWidth(FIELD_WIDTH);
            field.setAccessibleHelp(parameter.meaning());
            field.setOnAction(event ->
                    onChoice.accept(name, new PolicyChoice(field.getText().strip(), name, parameter.meaning())));
            field.setOnKeyPressed(event -> {
                if (event.getCode() == KeyCode.ESCAPE) {
                    field.setText(model.valueOf(parameter));
                }
            });
            Button reset = Controls.button(
                    "reset-" + name,
                    "Reset",
                    () -> onChoice.accept(PolicyChoice.RESET, new PolicyChoice(name, name, parameter.meaning())));
            reset.getStyleClass().add("small");
            Label label = Controls.label("figure", name);
            label.setLabelFor(field);
            addRow(lines.size(), label, field, reset, Controls.label("caption", parameter.meaning()));
            lines.add(new Line(parameter, field, reset));
        }
    }

    /** Shows the present values. A field that has the focus keeps what the user has typed. */
    void render() {
        for (Line line : lines) {
            if (!line.field.isFocused() || line.field.getText().isEmpty() && !line.field.isUndoable()) {
                line.field.setText(model.valueOf(line.parameter));
            }
            line.reset.setVisible(model.isSet(line.parameter.name()));
        }
    }
}
