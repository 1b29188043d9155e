package org.fulcrum.views.tasks;

import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javafx.scene.control.ScrollPane;
import javafx.scene.layout.VBox;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.kit.table.ListSync;
import org.jspecify.annotations.Nullable;

/** Shows the tasks. Takes no space while there is none. */
public final class TaskPanel extends VBox {
    private static final double MAX_HEIGHT_SHARE = 0.36;
    private static final double MIN_HEIGHT = 40;

    private final Tasks tasks;
    private final VBox list = new VBox(10);
    private final ScrollPane scroll = new ScrollPane(list);
    private final Map<String, TaskView> views = new HashMap<>();
    private @Nullable SnapshotIndex shown;

    /** Creates an empty panel. */
    public TaskPanel(TaskCommands commands, ZoneId zone) {
        super(6);
        tasks = new Tasks(commands, zone, this::render);
        setId("tasks");
        getStyleClass().add("task-panel");
        setVisible(false);
        scroll.setMinHeight(MIN_HEIGHT);
        Controls.collapseWhenHidden(this);
        scroll.setFitToWidth(true);
        scroll.setHbarPolicy(ScrollPane.ScrollBarPolicy.NEVER);
        scroll.setFocusTraversable(false);
        list.heightProperty().subscribe(this::fitHeight);
        getChildren().addAll(Controls.label("section-title", "Tasks"), scroll);
    }

    /** Shows the tasks of a snapshot. */
    public void show(SnapshotIndex cluster) {
        shown = cluster;
        render();
    }

    private void render() {
        List<Task> latest = shown == null ? List.of() : tasks.of(shown);
        views.keySet().retainAll(latest.stream().map(Task::id).toList());
        ListSync.sync(list.getChildren(), latest.stream().map(this::view).toList());
        setVisible(!latest.isEmpty());
        fitHeight();
    }

    private void fitHeight() {
        scroll.setPrefHeight(
                Math.min(getScene() == null ? 0 : getScene().getHeight() * MAX_HEIGHT_SHARE, list.getHeight() + 2));
    }

    private TaskView view(Task task) {
        TaskView view = views.computeIfAbsent(task.id(), TaskView::new);
        view.show(task);
        return view;
    }
}
