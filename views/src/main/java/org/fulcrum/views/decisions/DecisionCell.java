package org.fulcrum.views.decisions;

import java.util.function.Consumer;
import javafx.css.PseudoClass;
import javafx.geometry.Insets;
import javafx.geometry.Pos;
import javafx.scene.control.Button;
import javafx.scene.control.Label;
import javafx.scene.control.ListCell;
import javafx.scene.control.ProgressBar;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.Region;
import javafx.scene.layout.StackPane;
import javafx.scene.layout.VBox;
import org.fulcrum.views.decisions.DecisionsModel.Row;
import org.fulcrum.views.kit.Controls;
import org.jspecify.annotations.Nullable;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/**
 * List cell for one recommended move. Shows the program, source and target node, expected gain and memory size. The
 * reasons appear below on request.
 */
final class DecisionCell extends ListCell<Row> {
    private static final double REASONS_INDENT = 51;
    private static final PseudoClass OUTDATED = PseudoClass.getPseudoClass("outdated");

    private final FontIcon chevron = new FontIcon(Feather.CHEVRON_RIGHT);
    private final Button reasonsButton = new Button(null, chevron);
    private final Label program = Controls.label("decision-program");
    private final Label process = Controls.label("caption");
    private final Label route = Controls.label("figure");
    private final Label gain = Controls.label("figure");
    private final Label bytes = Controls.label("figure");
    private final Label cause = Controls.label("caption");
    private final Button apply = new Button("Apply");
    private final Label done = Controls.label("decision-done", "Moved");
    private final ProgressBar progress = new ProgressBar();
    private final VBox reasons = new VBox(3);
    private final VBox box = new VBox(6);

    /**
     * Creates an empty cell.
     *
     * @param onApply called with the row whose Apply button was pressed
     * @param onToggle called with the row whose reasons the user wants to show or hide
     */
    DecisionCell(Consumer<Row> onApply, Consumer<Row> onToggle) {
        getStyleClass().add("decision-cell");
        reasonsButton.getStyleClass().addAll("button-icon", "flat", "small", "decision-more");
        reasonsButton.setFocusTraversable(false);
        reasonsButton.setOnAction(event -> callWithRow(onToggle));
        apply.getStyleClass().add("decision-apply");
        apply.setFocusTraversable(false);
        apply.setOnAction(event -> callWithRow(onApply));
        progress.getStyleClass().add("move-progress");
        progress.setPrefWidth(70);
        cause.getStyleClass().add("decision-cause");
        process.setMinWidth(USE_PREF_SIZE);
        reasons.setPadding(new Insets(0, 0, 4, REASONS_INDENT));
        box.getChildren().add(row());
        setPrefWidth(0);
    }

    private HBox row() {
        HBox name = new HBox(10, program, process);
        name.setAlignment(Pos.BASELINE_LEFT);
        VBox description = new VBox(2, name, cause);
        description.setAlignment(Pos.CENTER_LEFT);
        description.setMinWidth(0);
        HBox.setHgrow(description, Priority.ALWAYS);
        bytes.setAlignment(Pos.CENTER_RIGHT);
        route.setMinWidth(USE_PREF_SIZE);
        width(gain, 170);
        width(bytes, 80);
        StackPane action = new StackPane(progress, done, apply);
        action.setMinWidth(84);
        HBox row = new HBox(14, reasonsButton, description, route, gain, bytes, action);
        row.setAlignment(Pos.CENTER_LEFT);
        return row;
    }

    private static void width(Region region, double width) {
        region.setMinWidth(width);
        region.setPrefWidth(width);
    }

    private void callWithRow(Consumer<Row> listener) {
        Row row = getItem();
        if (row != null) {
            listener.accept(row);
        }
    }

    @Override
    protected void updateItem(@Nullable Row row, boolean empty) {
        super.updateItem(row, empty);
        setGraphic(empty || row == null ? null : box);
        if (!empty && row != null) {
            show(row);
        }
    }

    private void show(Row row) {
        program.setText(row.program());
        process.setText(row.process().toString());
        route.setText(row.route());
        gain.setText(row.gain());
        bytes.setText(row.bytes());
        cause.setText(row.outdated().isEmpty() ? ReasonText.of(row.cause()) : "Outdated: " + row.outdated());
        pseudoClassStateChanged(OUTDATED, !row.outdated().isEmpty());
        done.setVisible(row.done());
        apply.setVisible(!row.moving() && !row.done());
        apply.setDisable(row.refusal().isPresent());
        apply.setId("apply-" + row.process().home() + "-" + row.process().pid());
        progress.setVisible(row.moving());
        progress.setProgress(row.moving() ? ProgressBar.INDETERMINATE_PROGRESS : 0);
        chevron.setIconCode(row.expanded() ? Feather.CHEVRON_DOWN : Feather.CHEVRON_RIGHT);
        reasonsButton.setAccessibleText(row.expanded() ? "hide the reasons" : "show the reasons");
        box.getChildren().remove(reasons);
        if (row.expanded()) {
            reasons.getChildren()
                    .setAll(row.reasons().stream().map(DecisionCell::reason).toList());
            box.getChildren().add(reasons);
        }
        setAccessibleText(
                "%s, %s, %s, %s, %s".formatted(row.program(), row.process(), row.route(), cause.getText(), row.gain()));
    }

    private static Label reason(String text) {
        Label label = Controls.label("decision-reason", ReasonText.of(text));
        label.setWrapText(true);
        return label;
    }
}
