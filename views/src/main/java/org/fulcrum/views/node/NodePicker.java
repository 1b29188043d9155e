package org.fulcrum.views.node;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import javafx.scene.layout.Priority;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.NameOrder;
import org.fulcrum.views.kit.data.RowMark;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.kit.data.WordFilter;
import org.fulcrum.views.kit.table.FilterField;
import org.fulcrum.views.kit.table.IndexedRows;
import org.fulcrum.views.kit.table.SteadyTable;
import org.jspecify.annotations.Nullable;

/** List of all nodes with a filter. Dead nodes come first. */
final class NodePicker extends VBox {
    private final SteadyTable<NodeStatus> table = new SteadyTable<>("node-list", NodePicker::mark);
    private final FilterField filter = new FilterField("node-filter", "Find a node", table);
    private @Nullable SnapshotIndex cluster;

    /** Creates an empty list. {@code onChoice} receives the name of the node that the user selects. */
    NodePicker(Consumer<String> onChoice) {
        super(8);
        getStyleClass().add("node-picker");
        table.getStyleClass().add("without-header");
        table.setAccessibleText("nodes");
        table.setPlaceholder(Controls.label("placeholder-text", "No such node"));
        table.addWideColumn(
                "Node", 60, node -> node.word().isEmpty() ? node.name() : node.name() + "  ·  " + node.word());
        table.onSelection(() -> table.selectedRows(1).forEach(node -> onChoice.accept(node.name())));
        filter.textProperty().subscribe((before, now) -> render(false));
        filter.setOnAction(event -> table.getSelectionModel().selectFirst());
        VBox.setVgrow(table, Priority.ALWAYS);
        getChildren().addAll(filter, table);
    }

    private static RowMark mark(NodeStatus node) {
        if (node.isDown() && !node.cluster().isNotResponding(node.name())) {
            return RowMark.LOST;
        }
        return node.cluster().off(node.name()).isPresent()
                ? RowMark.FADED
                : node.word().isEmpty() ? RowMark.NONE : RowMark.WARNING;
    }

    /** Returns the names of the nodes that are down, then the names of the other nodes. */
    static List<String> names(SnapshotIndex cluster) {
        List<String> names = new ArrayList<>();
        cluster.snapshot().losses().stream()
                .filter(loss -> !loss.back())
                .map(NodeLoss::node)
                .sorted(NameOrder.INSTANCE)
                .forEach(names::add);
        cluster.allNodes().stream()
                .filter(node -> !cluster.isDown(node.name()))
                .forEach(node -> names.add(node.name()));
        return names;
    }

    void show(SnapshotIndex latest) {
        cluster = latest;
        render(table.isHeld());
    }

    private void render(boolean held) {
        SnapshotIndex latest = cluster;
        if (latest == null) {
            return;
        }
        WordFilter words = new WordFilter(filter.words());
        List<NodeStatus> nodes = names(latest).stream()
                .map(name -> new NodeStatus(latest, name))
                .filter(node -> words.isEmpty() || words.matches(node.name(), node.word()))
                .toList();
        table.show(new IndexedRows<>(
                held ? table.rows().inSamePlaces(nodes, gone -> new NodeStatus(latest, gone.name())) : nodes,
                NodeStatus::name));
    }

    /** Clears the filter and selects a node. */
    void reveal(String node) {
        filter.clear();
        render(false);
        if (!table.reveal(node)) {
            table.getSelectionModel().clearSelection();
        }
    }
}
