package org.fulcrum.views.map;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import javafx.beans.property.SimpleObjectProperty;
import javafx.geometry.Pos;
import javafx.scene.control.Label;
import javafx.scene.control.ListCell;
import javafx.scene.control.ListView;
import javafx.scene.control.TextField;
import javafx.scene.input.MouseButton;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Region;
import javafx.scene.layout.VBox;
import javafx.util.Subscription;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.table.ListKeys;
import org.fulcrum.views.map.cards.VerdictPanel;
import org.fulcrum.views.map.model.NodeText;
import org.fulcrum.views.map.model.Preflight;
import org.fulcrum.views.map.model.PreflightText;
import org.jspecify.annotations.Nullable;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/**
 * List of nodes, from which the user chooses the target of programs. Each row shows the wanted processors of a node and
 * the preflight result. Only visible rows ask for a check. A long list has a field that filters the nodes by name.
 */
public final class NodeChooser extends VBox {
    private static final double ROW_HEIGHT = 46;
    private static final int MAX_ROWS = 6;

    private final String currentNode;
    private final List<NodeSnapshot> nodes;
    private final BiConsumer<String, Consumer<Preflight>> check;
    private final boolean severalSites;
    private final Map<String, SimpleObjectProperty<Preflight>> results = new HashMap<>();
    private final TextField filter = new TextField();
    private final ListView<NodeSnapshot> list = new ListView<>();

    /**
     * Creates the list.
     *
     * @param check asks for the preflight result of a node
     * @param onClose called when the user closes the list
     * @param onChoice called with the chosen node and the state of its preflight check at that time
     */
    NodeChooser(
            String title,
            String currentNode,
            List<NodeSnapshot> nodes,
            BiConsumer<String, Consumer<Preflight>> check,
            Runnable onClose,
            BiConsumer<String, Preflight> onChoice) {
        super(12);
        this.currentNode = currentNode;
        this.nodes = nodes;
        this.check = check;
        this.severalSites = nodes.stream().map(NodeSnapshot::site).distinct().count() > 1;
        getStyleClass().add("node-chooser");
        setId("node-chooser");
        setMaxSize(560, Region.USE_PREF_SIZE);
        Consumer<NodeSnapshot> choose =
                node -> onChoice.accept(node.name(), result(node.name()).get());
        list.setCellFactory(view -> new RowCell());
        list.setFixedCellSize(ROW_HEIGHT);
        list.setPrefHeight(ROW_HEIGHT * Math.clamp(nodes.size(), 1, MAX_ROWS) + 4);
        list.setAccessibleText("nodes");
        list.setPlaceholder(Controls.label("placeholder-text", "No node has this name"));
        list.setOnMouseClicked(event -> {
            if (event.getButton() == MouseButton.PRIMARY && event.getClickCount() == 2) {
                Optional.ofNullable(list.getSelectionModel().getSelectedItem()).ifPresent(choose);
            }
        });
        ListKeys.install(this, list, choose, onClose);
        filter.setId("node-chooser-filter");
        filter.setPromptText("Name of a node");
        filter.setVisible(nodes.size() > MAX_ROWS);
        Controls.collapseWhenHidden(filter);
        filter.textProperty().subscribe(this::fill);
        getChildren()
                .addAll(
                        Controls.label("chooser-title", title),
                        filter,
                        list,
                        Controls.label("caption", "Arrow keys choose, Enter moves, Escape closes"));
    }

    private void fill(String text) {
        String part = text.strip().toLowerCase(Locale.ROOT);
        List<NodeSnapshot> matching = nodes.stream()
                .filter(node -> node.name().toLowerCase(Locale.ROOT).contains(part))
                .toList();
        list.getItems().setAll(matching);
        matching.stream()
                .filter(node -> !node.name().equals(currentNode))
                .findFirst()
                .ifPresentOrElse(list.getSelectionModel()::select, list.getSelectionModel()::selectFirst);
    }

    private SimpleObjectProperty<Preflight> result(String node) {
        return results.computeIfAbsent(node, name -> {
            SimpleObjectProperty<Preflight> result = new SimpleObjectProperty<>(new Preflight.Checking());
            check.accept(name, result::set);
            return result;
        });
    }

    void takeFocus() {
        (filter.isVisible() ? filter : list).requestFocus();
    }

    private final class RowCell extends ListCell<NodeSnapshot> {
        private final Label name = new Label();
        private final Label demand = Controls.label("caption");
        private final Label verdict = Controls.label("caption");
        private final FontIcon icon = new FontIcon(Feather.LOADER);
        private final VBox box;
        private Subscription answers = Subscription.EMPTY;

        RowCell() {
            HBox top = new HBox(8, icon, name, Controls.space(), demand);
            top.setAlignment(Pos.CENTER_LEFT);
            box = new VBox(2, top, verdict);
            box.setAlignment(Pos.CENTER_LEFT);
            setPrefWidth(0);
        }

        @Override
        protected void updateItem(@Nullable NodeSnapshot node, boolean empty) {
            super.updateItem(node, empty);
            answers.unsubscribe();
            setGraphic(empty || node == null ? null : box);
            if (!empty && node != null) {
                name.setText(node.name());
                demand.setText((severalSites ? "site " + node.site() + ", " : "") + NodeText.demand(node) + " wanted");
                answers = result(node.name()).subscribe(result -> show(node.name(), result));
            }
        }

        private void show(String node, Preflight result) {
            verdict.setText(PreflightText.summary(result, node));
            icon.getStyleClass().removeAll("possible-icon", "impossible-icon");
            icon.setIconCode(VerdictPanel.icon(result));
            if (result.allows()) {
                icon.getStyleClass().add("possible-icon");
            } else if (result.refuses()) {
                icon.getStyleClass().add("impossible-icon");
            }
            setAccessibleText(verdict.getText() + ", " + demand.getText());
        }
    }
}
