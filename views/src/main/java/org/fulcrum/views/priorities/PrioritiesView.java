package org.fulcrum.views.priorities;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import javafx.scene.control.Button;
import javafx.scene.control.CheckBox;
import javafx.scene.control.Hyperlink;
import javafx.scene.control.Label;
import javafx.scene.control.ScrollPane;
import javafx.scene.control.SelectionMode;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.Screen;
import org.fulcrum.views.kit.data.Answer;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.kit.data.RowMark;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.kit.table.IndexedRows;
import org.fulcrum.views.kit.table.SteadyTable;
import org.jspecify.annotations.Nullable;

/**
 * Screen with a picture of the sites, a table of nodes against sites, and an editor for the order of sites on all or on
 * the selected nodes.
 */
public final class PrioritiesView extends HBox implements Screen {
    private static final double SIDE_WIDTH = 340;
    private static final double MIN_TABLE_HEIGHT = 120;
    private static final int MAX_PREVIEW_LINES = 4;

    private final Operator operator;
    private final Notice.Board notices;
    private final Executor fxThread;
    private final SteadyTable<NodePartners> table = new SteadyTable<>("site-matrix", _ -> RowMark.NONE);
    private final Label placeholder = Controls.label("placeholder-text");
    private final SitePicture picture;
    private final Label scope = Controls.label("section-title");
    private final Hyperlink allNodes = new Hyperlink("all nodes");
    private final Label hint = Controls.paragraph("partner-hint", "caption");
    private final OrderEditor editor = new OrderEditor(this::edit);
    private final CheckBox isPublic = new CheckBox("Accept all other sites, last");
    private final Label preview = Controls.paragraph("partner-preview", "figure");
    private final Button apply = Controls.button("partner-apply", "Apply", this::apply);
    private final Button discard = Controls.button("partner-discard", "Discard", this::discard);
    private final Button reset = Controls.button("partner-reset", "As configured", this::reset);
    private List<String> sites = List.of();
    private Optional<PartnerDraft> edited = Optional.empty();
    private boolean isPending;
    private @Nullable SnapshotIndex cluster;

    /** Creates an empty screen. */
    public PrioritiesView(Operator operator, SitePicture picture, Notice.Board notices, Executor fxThread) {
        super(16);
        this.picture = picture;
        this.operator = operator;
        this.notices = notices;
        this.fxThread = fxThread;
        getStyleClass().add("priorities-view");
        table.setAccessibleText("nodes against sites");
        table.setPlaceholder(placeholder);
        table.getSelectionModel().setSelectionMode(SelectionMode.MULTIPLE);
        table.onSelection(this::render);
        addColumns();
        VBox.setVgrow(table, Priority.ALWAYS);
        ScrollPane scroll = new ScrollPane(picture);
        scroll.setFitToWidth(true);
        scroll.setFocusTraversable(true);
        scroll.setAccessibleText("who lends nodes to whom");
        scroll.setMinHeight(0);
        scroll.setPrefHeight(2 * MIN_TABLE_HEIGHT);
        VBox.setVgrow(scroll, Priority.ALWAYS);
        VBox left = new VBox(
                8,
                Controls.label("section-title", "Who lends nodes to whom"),
                scroll,
                Controls.label("section-title", "Whose guests each node accepts"),
                table);
        left.setMinSize(0, 0);
        setMinSize(0, 0);
        table.setMinHeight(MIN_TABLE_HEIGHT);
        table.setPrefHeight(0);
        left.setPrefWidth(0);
        HBox.setHgrow(left, Priority.ALWAYS);
        getChildren().addAll(left, side());
    }

    private VBox side() {
        scope.setId("partner-scope");
        allNodes.setOnAction(event -> table.getSelectionModel().clearSelection());
        isPublic.setId("partner-public");
        isPublic.setOnAction(event -> draft().ifPresent(
                        draft -> edit(new PartnerDraft(draft.partners(), draft.others(), isPublic.isSelected()))));
        apply.getStyleClass().add("accent");
        reset.setTooltip(Controls.tooltip("Return to site.partners in the configuration of each node"));
        ScrollPane scroll = new ScrollPane(new VBox(10, hint, editor, isPublic, preview));
        scroll.setFitToWidth(true);
        scroll.setHbarPolicy(ScrollPane.ScrollBarPolicy.NEVER);
        VBox.setVgrow(scroll, Priority.ALWAYS);
        VBox side = new VBox(
                8,
                Controls.row(scope, Controls.space(), allNodes),
                scroll,
                Controls.row(reset, Controls.space(), discard, apply));
        side.getStyleClass().add("partner-editor");
        side.setMinSize(SIDE_WIDTH, 0);
        side.setPrefWidth(SIDE_WIDTH);
        return side;
    }

    private void addColumns() {
        table.getColumns().clear();
        table.addColumn("Node", 80, NodePartners::node);
        sites.forEach(site ->
                table.addWideColumn(site, 110, node -> cluster == null ? "" : SiteMatrix.cell(cluster, node, site)));
        table.addColumn("Others", 96, node -> node.isPublic() ? "last" : "not accepted");
        table.addColumn("Set by", 96, node -> node.isOrdered() ? "an order" : "configuration");
    }

    @Override
    public void show(SnapshotIndex latest) {
        cluster = latest;
        if (!sites.equals(SiteMatrix.otherSites(latest))) {
            sites = SiteMatrix.otherSites(latest);
            addColumns();
        }
        table.show(new IndexedRows<>(SiteMatrix.localNodes(latest), NodePartners::node));
        placeholder.setText(sites.isEmpty() ? "This cluster knows no other site." : "Asking the nodes…");
        picture.show(latest);
        render();
    }

    private List<NodePartners> nodesInScope() {
        return table.selectedCount() == 0 ? table.rows().list() : table.selectedRows(Integer.MAX_VALUE);
    }

    private List<String> selectedNames() {
        return table.selectedRows(Integer.MAX_VALUE).stream()
                .map(NodePartners::node)
                .toList();
    }

    private Optional<PartnerDraft> draft() {
        SnapshotIndex latest = cluster;
        return latest == null
                ? Optional.empty()
                : edited.or(() -> nodesInScope().stream().findFirst().map(node -> PartnerDraft.of(node, latest)));
    }

    private void edit(PartnerDraft draft) {
        edited = Optional.of(draft);
        render();
    }

    private void discard() {
        edited = Optional.empty();
        render();
    }

    private void render() {
        if (cluster == null) {
            return;
        }
        List<NodePartners> nodes = nodesInScope();
        PartnerDraft draft = draft().orElse(new PartnerDraft(List.of(), List.of(), false));
        boolean differs = !nodes.stream().allMatch(draft::isUsedBy);
        edited = edited.filter(_ -> differs);
        Optional<String> refusal = cluster.access().refusalForPolicy();
        boolean isLocked = refusal.isPresent() || isPending || nodes.isEmpty();
        scope.setText(
                table.selectedCount() == 0
                        ? "Order on all nodes"
                        : nodes.size() == 1
                                ? "Order on " + nodes.getFirst().node()
                                : "Order on " + nodes.size() + " nodes");
        allNodes.setVisible(table.selectedCount() > 0);
        hint.setText(
                refusal.map(cause -> "A change " + cause + ".")
                        .orElse(
                                "Local programs always come first. Drag a site to change its priority. Select nodes to change only these."));
        editor.show(draft);
        editor.setDisable(isLocked);
        isPublic.setSelected(draft.isPublic());
        isPublic.setDisable(isLocked);
        preview.setText(
                !differs
                        ? ""
                        : (edited.isEmpty()
                                        ? "These nodes differ. With the order of "
                                                + nodes.getFirst().node() + ":\n"
                                        : "")
                                + effect(draft.preview(cluster, nodes)));
        apply.setDisable(isLocked || !differs);
        discard.setDisable(edited.isEmpty());
        reset.setDisable(isLocked || nodes.stream().noneMatch(NodePartners::isOrdered));
    }

    private static String effect(List<String> lines) {
        return lines.isEmpty()
                ? "No guest would have to leave."
                : lines.stream().limit(MAX_PREVIEW_LINES).collect(Collectors.joining("\n"))
                        + (lines.size() > MAX_PREVIEW_LINES
                                ? "\nand " + (lines.size() - MAX_PREVIEW_LINES) + " more groups of guests"
                                : "");
    }

    private void apply() {
        draft().ifPresent(draft -> send(draft.changes(selectedNames()), "The new order of sites applies."));
    }

    private void reset() {
        Map<String, String> changes =
                NodePartners.changes(NodePartners.PARTNERS, NodePartners.CONFIGURED, selectedNames());
        changes.putAll(NodePartners.changes(NodePartners.PUBLIC, NodePartners.CONFIGURED, selectedNames()));
        edited = Optional.empty();
        send(changes, "The configured order of sites applies again.");
    }

    private void send(Map<String, String> changes, String success) {
        isPending = true;
        render();
        Answer.deliver(
                operator.changePolicy(changes),
                fxThread,
                _ -> answered(Notice.of(Notice.Tone.SUCCESS, success)),
                why -> answered(Notice.of(Notice.Tone.WARNING, "The order of sites was not changed: " + why)));
    }

    private void answered(Notice notice) {
        isPending = false;
        notices.show(notice);
        render();
    }
}
