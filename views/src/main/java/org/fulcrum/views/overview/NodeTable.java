package org.fulcrum.views.overview;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import javafx.scene.control.SelectionMode;
import javafx.scene.control.TableColumn;
import javafx.scene.input.KeyCode;
import javafx.scene.layout.StackPane;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.Freshness;
import org.fulcrum.views.kit.data.NameOrder;
import org.fulcrum.views.kit.data.RowMark;
import org.fulcrum.views.kit.data.SlurmText;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.kit.table.ColumnOrders;
import org.fulcrum.views.kit.table.IndexedRows;
import org.fulcrum.views.kit.table.SteadyTable;
import org.fulcrum.views.map.model.NodeSelection;
import org.fulcrum.views.map.model.NodeText;
import org.fulcrum.views.map.model.Trouble;
import org.jspecify.annotations.Nullable;

/**
 * A sortable table of all nodes, which can take the place of the map. Enter or a double click opens a node, and M the
 * maintenance of the selected nodes.
 */
final class NodeTable extends StackPane {
    private static final Comparator<NodeSnapshot> BY_NAME =
            Comparator.comparing(NodeSnapshot::name, NameOrder.INSTANCE);

    private final SteadyTable<NodeSnapshot> table = new SteadyTable<>("node-table", this::mark);
    private final ColumnOrders<NodeSnapshot> orders = new ColumnOrders<>(table, BY_NAME);
    private final TableColumn<NodeSnapshot, String> slurm;
    private @Nullable SnapshotIndex cluster;

    NodeTable(Consumer<String> showNode, NodeSelection selection, Consumer<List<String>> maintain) {
        orders.add(table.addColumn("Node", 70, NodeSnapshot::name), BY_NAME);
        text("Site", 60, NodeSnapshot::site);
        text("State", 80, this::state);
        number("Wanted", 110, NodeText::demand, NodeSnapshot::demandPerCpu);
        number("Memory", 120, NodeText::memory, NodeSnapshot::memoryUsedFraction);
        number("Stall", 52, node -> Formats.percent(100 * Trouble.stall(node)), Trouble::stall);
        number("Programs", 84, node -> Formats.count(programs(node)), this::programs);
        number("Guests", 66, node -> Formats.count(node.guests()), NodeSnapshot::guests);
        slurm = orders.add(table.addWideColumn("Slurm", 200, this::slurmLine), Comparator.comparing(this::slurmLine));
        table.getSelectionModel().setSelectionMode(SelectionMode.MULTIPLE);
        table.onSelection(() -> {
            if (table.isFocused()) {
                selection.set(table.selectedRows(Integer.MAX_VALUE).stream()
                        .map(NodeSnapshot::name)
                        .toList());
            }
        });
        Runnable open = () -> table.selectedRows(1).forEach(node -> showNode.accept(node.name()));
        table.setAccessibleText("nodes");
        table.setOnSort(event -> render(false));
        table.setOnMouseClicked(event -> {
            if (event.getClickCount() == 2 && table.isRow(event.getTarget())) {
                open.run();
            }
        });
        table.setOnKeyPressed(event -> {
            if (event.getCode() == KeyCode.ENTER) {
                open.run();
            } else if (event.getCode() == KeyCode.M && !selection.names().isEmpty()) {
                maintain.accept(selection.names());
            }
        });
        getChildren().add(table);
    }

    private void text(String name, double width, Function<NodeSnapshot, String> text) {
        orders.add(table.addWideColumn(name, width, text), Comparator.comparing(text));
    }

    private void number(
            String name, double width, Function<NodeSnapshot, String> text, ToDoubleFunction<NodeSnapshot> value) {
        orders.add(table.addNumberColumn(name, width, text), Comparator.comparingDouble(value));
    }

    private int programs(NodeSnapshot node) {
        return cluster == null ? 0 : cluster.programsOn(node.name()).size();
    }

    private String slurmLine(NodeSnapshot node) {
        return Optional.ofNullable(cluster)
                .flatMap(latest -> latest.inSlurm(node))
                .map(SlurmText::line)
                .orElse("");
    }

    private String state(NodeSnapshot node) {
        return Optional.ofNullable(cluster)
                .flatMap(latest -> latest.absenceWord(node.name()))
                .orElseGet(() -> Freshness.of(node.ageMillis()) == Freshness.SILENT
                        ? "silent"
                        : Formats.availability(node.availability()));
    }

    private RowMark mark(NodeSnapshot node) {
        return switch (cluster == null ? Trouble.NONE : Trouble.of(node, cluster)) {
            case OFF -> RowMark.FADED;
            case DEAD, LOSSES -> RowMark.LOST;
            case NOT_RESPONDING, SILENT, MEMORY, CROWDED -> RowMark.WARNING;
            case NONE -> RowMark.NONE;
        };
    }

    void show(SnapshotIndex latest) {
        cluster = latest;
        slurm.setVisible(latest.slurm().overview().isPresent());
        if (getScene() != null) {
            render(table.isHeld());
        }
    }

    private void render(boolean isHeld) {
        if (cluster != null) {
            table.show(new IndexedRows<>(
                    isHeld
                            ? table.rows().inSamePlaces(cluster.allNodes(), gone -> gone)
                            : cluster.allNodes().stream()
                                    .sorted(orders.chosen())
                                    .toList(),
                    NodeSnapshot::name));
        }
    }
}
