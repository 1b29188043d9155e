package org.fulcrum.views.tasks;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javafx.css.PseudoClass;
import javafx.geometry.Pos;
import javafx.scene.Node;
import javafx.scene.control.Button;
import javafx.scene.control.Hyperlink;
import javafx.scene.control.Label;
import javafx.scene.control.OverrunStyle;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Pane;
import javafx.scene.layout.Priority;
import javafx.scene.layout.Region;
import javafx.scene.layout.VBox;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.kit.table.ListSync;
import org.jspecify.annotations.Nullable;

/** One task: its title, its buttons, its status, and the timeline of a reboot. */
final class TaskView extends VBox {
    private static final double NAME_WIDTH = 56;
    private static final double TEXT_WIDTH = 116;

    private final Label title = Controls.label("task-title");
    private final Label status;
    private final HBox buttons = new HBox(4);
    private final VBox timeline = new VBox();
    private final Map<String, Button> buttonsByLabel = new HashMap<>();
    private final Map<String, StepView> steps = new HashMap<>();

    TaskView(String id) {
        super(3);
        setId("task-" + id);
        getStyleClass().add("task");
        status = Controls.paragraph("task-" + id + "-status", "caption");
        buttons.setMinWidth(USE_PREF_SIZE);
        getChildren().addAll(Controls.row(title, Controls.space(), buttons), status, timeline);
    }

    void show(Task task) {
        title.setText(task.title());
        status.setText(task.status());
        showState(title, task.state());
        ListSync.sync(
                buttons.getChildren(), task.actions().stream().map(this::button).toList());
        steps.keySet().retainAll(task.steps().stream().map(Task.Step::node).toList());
        ListSync.sync(
                timeline.getChildren(), task.steps().stream().map(this::step).toList());
    }

    private Button button(Notice.Action action) {
        Button button = buttonsByLabel.computeIfAbsent(action.label(), label -> {
            Button created = Controls.button(
                    getId() + "-" + label.toLowerCase(Locale.ROOT).replace("…", ""), label, () -> {});
            created.getStyleClass().add("small");
            return created;
        });
        button.setOnAction(event -> action.callback().run());
        return button;
    }

    private StepView step(Task.Step step) {
        StepView view = steps.computeIfAbsent(step.node(), StepView::new);
        view.show(step);
        return view;
    }

    private static void showState(Node node, Task.State state) {
        for (Task.State any : Task.State.values()) {
            node.pseudoClassStateChanged(PseudoClass.getPseudoClass(any.name().toLowerCase(Locale.ROOT)), any == state);
        }
    }

    /** The row of one node. Its text is a link to the whole reason. */
    private static final class StepView extends HBox {
        private final Hyperlink text = new Hyperlink();
        private final Region turn = new Region();
        private final Region now = new Region();
        private final Pane track = new Pane(turn, now);
        private Task.@Nullable Step shown;

        StepView(String node) {
            super(6);
            setId("turn-" + node);
            getStyleClass().add("task-step");
            setAlignment(Pos.CENTER_LEFT);
            setFillHeight(false);
            Label name = Controls.label("task-node", node);
            name.setTextOverrun(OverrunStyle.LEADING_ELLIPSIS);
            name.setMinWidth(NAME_WIDTH);
            name.setMaxWidth(NAME_WIDTH);
            text.setMinWidth(TEXT_WIDTH);
            text.setMaxWidth(TEXT_WIDTH);
            track.getStyleClass().add("track");
            turn.getStyleClass().add("turn");
            now.getStyleClass().add("now");
            List.of(turn, now).forEach(part -> part.setManaged(false));
            track.layoutBoundsProperty().subscribe(this::place);
            HBox.setHgrow(track, Priority.ALWAYS);
            getChildren().addAll(name, track, text);
        }

        void show(Task.Step step) {
            shown = step;
            text.setText(step.text());
            text.setAccessibleText(step.node() + ", " + step.text());
            text.setFocusTraversable(step.state() == Task.State.OBSTACLE || step.state() == Task.State.FAILED);
            text.setOnAction(event -> step.show().run());
            turn.setVisible(step.to() > step.from() || step.state() != Task.State.WAITING);
            showState(this, step.state());
            place();
        }

        private void place() {
            if (shown != null) {
                double width = track.getWidth() - 3;
                turn.resizeRelocate(
                        shown.from() * width, 0, 3 + (shown.to() - shown.from()) * width, track.getHeight());
                now.resizeRelocate(Math.floor(shown.now() * width) + 1, -3, 1, track.getHeight() + 6);
            }
        }
    }
}
